"""S3 with the keys of a role, for checkpoints and Parquet. Every endpoint is a mock on loopback."""
import os
import unittest

from aws_services import Aws
from counting import SMALL, CountingTest
from parquet_peers import needs_parquet

ROLE = "arn:aws:iam::1:role/"


class Roles(CountingTest):
    def setUp(self):
        super().setUp()
        self.aws = Aws(self)  # restores the environment afterwards
        for name in [name for name in os.environ if name.startswith("AWS_")]:
            del os.environ[name]
        os.environ.update(HOME=str(self.folder), AWS_ENDPOINT_URL=self.aws.url,
                          AWS_EC2_METADATA_SERVICE_ENDPOINT=self.aws.url,
                          AWS_EC2_METADATA_DISABLED="true")
        self.write(".aws/config", "[default]\nregion = eu-north-1\n")
        self.write("token", self.aws.identity + "\n")
        self.write("in", "k,v\na,1\na,2\n")
        self.checkpoints = ("--checkpoints", f"s3:{self.aws.url}/bucket/job")

    def use_web_identity(self):
        os.environ.update(AWS_WEB_IDENTITY_TOKEN_FILE="token", AWS_ROLE_ARN=ROLE + "job")

    def assert_stores_checkpoints(self):
        self.aws.objects.clear()
        self.anew("csv", "k,v\na,1\na,2\n", *self.checkpoints)
        self.assertTrue(self.aws.objects)
        self.assertEqual(self.sums(), {"a": 3})

    def test_web_identity_is_renewed_with_the_current_token(self):
        self.use_web_identity()
        self.aws.expiry_year = 2001
        self.start(*self.flags("csv:in", *self.checkpoints, "--policy", "fixed:100"))
        self.wait_for(lambda: self.aws.objects)
        self.aws.identity = "rotated"
        self.write("token", "rotated")
        self.wait_for(lambda: self.append("in", "a,1")
                      or self.aws.forms[-1].get("WebIdentityToken") == "rotated")

    def test_profile_assumes_a_chain_of_roles(self):
        self.append(".aws/config", f"role_arn = {ROLE}job", "source_profile = base",
                    "external_id = a&b", "[profile base]", f"role_arn = {ROLE}base",
                    "web_identity_token_file = token")
        self.assert_stores_checkpoints()
        self.assertEqual(self.aws.forms[-1]["ExternalId"], "a&b")
        self.assertEqual(self.aws.wrong_regions, 0)

    def test_container_has_a_role(self):
        os.environ.update(AWS_CONTAINER_CREDENTIALS_FULL_URI=self.aws.url + "/container",
                          AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE="token")
        self.assert_stores_checkpoints()

    def test_instance_has_a_role_unless_its_service_is_disabled(self):
        self.assertIn("has no credentials", self.count("csv:in", *self.checkpoints, code=2).stderr)
        self.assertEqual(self.aws.grants, 0)
        os.environ["AWS_EC2_METADATA_DISABLED"] = "false"  # setUp() has set its endpoint
        for self.aws.session in "of-version-2", None:
            self.assert_stores_checkpoints()
        self.aws.identity = None
        self.assertRegex(self.count("csv:in", *self.checkpoints, code=2).stderr,
                         "has no credentials.*404")

    def test_server_corrects_a_default_region(self):
        self.use_web_identity()
        os.environ["AWS_DEFAULT_REGION"] = "us-west-2"
        self.assert_stores_checkpoints()
        self.assertGreater(self.aws.wrong_regions, 0)

    def test_refusal_quotes_sts_without_the_token(self):
        self.use_web_identity()
        self.aws.identity = "other"
        self.start(*self.flags("csv:in", *self.checkpoints))
        self.assertNotIn("sesame", str(self.wait_until(lambda now: "No trust in" in str(now))))

    @needs_parquet
    def test_parquet_uses_the_role_and_waits_while_it_is_throttled(self):
        self.use_web_identity()
        lake = "CREATE TABLE lake WITH (path = 's3://bucket/lake', format = 'parquet');"
        self.call("run", "--data", "writer", "--until-end", "--predictor", "off", *SMALL, "--query",
                  f"CREATE TABLE t WITH (uri = 'csv:in'); {lake} INSERT INTO lake SELECT * FROM t")
        self.aws.faults = [(503, "SlowDown")] * 3 + [(429, ""), (400, "RequestTimeout")]
        self.finish(*SMALL, "--query", f"{lake} SELECT k, sum(v) FROM lake GROUP BY k")
        self.assertEqual((self.sums(), self.aws.faults, self.aws.wrong_regions), ({"a": 3}, [], 0))


if __name__ == "__main__":
    unittest.main()
