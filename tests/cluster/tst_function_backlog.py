"""Results advance while a Lua function overloads the only node of a job."""
import unittest

from alerting import AlertingTest

JOB = """CREATE FUNCTION spin(n BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
    for i = 1, 100000 do n = (n * 31 + i) % 1000003 end return n $$;
SELECT buyer, max(spin(n)) AS best FROM t GROUP BY buyer"""


class FunctionBacklog(AlertingTest):
    def test_the_next_stage_does_not_wait_for_the_whole_backlog(self):
        self.rate = 100
        self.begin(JOB, nodes=1, predictor="off")
        self.rate = 2000

        def after_many_calls():
            function, aggregate = self.ask("stages")["stages"]
            return function["rows_out"] > 3000 and (function["rows_out"], aggregate["rows_in"])
        computed, received = self.wait_for(after_many_calls, 240)
        self.assertGreater(received, computed / 3)


if __name__ == "__main__":
    unittest.main()
