"""Summarises `foreshard bench capacity` over several load traces, at two lead times."""
import argparse
import json
import os
import statistics

from measuring import output_of, print_row

LEADS = "10m", "30m"


def simulate(arguments, trace, lead):
    return json.loads(output_of(
        arguments.program, "bench", "capacity", "--capacity-model", "linear", "--trace", trace,
        "--lead", lead, "--fault", arguments.fault, "--json"))["unattended"]


def print_policy(name, runs):
    late = [run["late_share"] for run in runs]
    print_row(name, statistics.geometric_mean(run["score"] for run in runs),
              sum(share <= 0.01 for share in late), 100 * max(late),
              round(statistics.median(run["starts_per_day"] for run in runs)))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("traces", nargs="+", metavar="TRACE")
    parser.add_argument("--fault", default="none")
    arguments = parser.parse_args()
    runs = [simulate(arguments, trace, lead) for trace in arguments.traces for lead in LEADS]
    print_row("Policy", "Score", f"Runs of {len(runs)} within 1 % late", "Worst lateness, %",
              "Median node starts a day")
    for name in runs[0]:
        print_policy(name, [run[name] for run in runs])
    shares = [run["forecast"]["node_hours"] / run["reactive"]["node_hours"] for run in runs]
    print(f"The forecast saves {1 - statistics.geometric_mean(shares):.0%} of the node-hours, "
          f"from {1 - max(shares):.0%} to {1 - min(shares):.0%}")


if __name__ == "__main__":
    main()
