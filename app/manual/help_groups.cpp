#include "app/manual/help_groups.h"

namespace foreshard {
namespace {

std::vector<HelpGroup> programGroups()
{
    return {
        {"Job commands", "start deploy status results backup restore stop run explain ctl"},
        {"Stored data commands",
         "rejects retry set-aside deadletter locate verify compare rebuild resink history why"},
        {"Cluster and service commands",
         "cluster serve keys member predictor produce sink pg-slots"},
        {"Planning commands", "backtest predict rehearse"},
        {"Help commands", "manual completion"},
        {"Test commands", "bench simulate crash-points"},
    };
}

std::vector<HelpGroup> jobOptionGroups()
{
    return {
        {"Job", "--sql --query --data --until-end --keep-open"},
        {"Flag-defined job, instead of --sql",
         "--source --key --value --agg --time --type --where --let --operator --unnest --envelope "
         "--set --sink"},
        {"Input files and formats",
         "--follow --file-order --pattern --record-start --delimiter --quote --escape --comment "
         "--no-header --columns --union-by-name --empty-rows --null --decimal --thousands "
         "--encoding --time-format --time-zone --time-year --allow-copies"},
        {"Input limits and bad records",
         "--rate --record-max --max-rejects --max-late --max-future --on-poison --on-bad-change "
         "--operator-timeout"},
        {"Changing a job",
         "--dry-run --from-now --reprocess --accept-partial --prepare --adopt-source"},
        {"Nodes and shards",
         "--nodes --shards --partitions --routing --balance --move-bytes --latency-budget"},
        {"Checkpoints and failover",
         "--policy --checkpoints --keep-checkpoints --standby --members --members-at"},
        {"Storage and retention",
         "--durability --state-memory --retain-bytes --retain-age --retain-derived --compress "
         "--segment-bytes --disk-reserve --history-bytes"},
        {"Autoscaling",
         "--autoscale --autoscale-mode --max-wait --late-share --provisioner --provision-timeout"},
        {"Forecasting", "--predictor --model --capacity-model --model-key"},
        {"Access and monitoring",
         "--listen --keys --insecure --metrics --alert-to --alert-lag --alert-name"},
        {"PostgreSQL clients",
         "--pg-listen --pg-users --pg-cert --pg-key --pg-connections --pg-timeout "
         "--pg-query-memory --pg-view-memory"},
        {"Output", "--summary --report --json --verbose --help"},
        {"Demos and test aids", "--scenario --drill --capacity-clock --provision-delay"},
    };
}

std::vector<HelpGroup> ctlGroups()
{
    return {
        {"Job commands", "status jobs stages operators tail locate events samples stop"},
        {"On-call commands",
         "diagnosis incidents logs test-alert support-bundle safe-to-stop prepare-stop"},
        {"Shard commands", "shards move split merge isolate reshard standby"},
        {"Rebalancing commands", "rebalance balance proposals accept reject plans cancel undo"},
        {"Checkpoint commands",
         "checkpoints checkpoint interval policy rewind savepoints savepoint"},
        {"Node and autoscaling commands",
         "nodes drain cordon capacity autoscale expect load-history"},
        {"Cluster commands",
         "job raft member transfer-leader join-token remove-machine partitions move-partition"},
        {"Test commands", "drills drill"},
    };
}

}  // namespace

std::vector<HelpGroup> helpGroupsOf(std::string_view command)
{
    if (command == "foreshard") return programGroups();
    if (command == "run" || command == "explain") return jobOptionGroups();
    if (command == "ctl") return ctlGroups();
    return {};
}

std::vector<HelpGroup> briefHelpGroupsOf(std::string_view command)
{
    if (command == "foreshard")
        return {{"Options", "--help --version"},
                {"Start a cluster", "start stop cluster serve"},
                {"Write SQL, and change it", "deploy explain run"},
                {"Watch it", "status results ctl"},
                {"Back it up", "backup restore"}};
    if (command == "run")
        return {{"Job", "--sql --query --data --until-end --keep-open --sink"},
                {"Changing a job", "--dry-run --from-now --reprocess --accept-partial"},
                {"Resources", "--nodes --state-memory --policy --retain-age"},
                {"Access and monitoring",
                 "--listen --keys --pg-listen --metrics --alert-to --summary"}};
    if (command == "explain") return {{"Job", "--sql --query --data --partitions"}};
    if (command == "ctl")
        return {{"Options", "--data --connect --keys --job --dry-run --json"},
                {"Watch it", "shards stages events incidents logs"},
                {"Change it", "job move rebalance undo policy autoscale prepare-stop"}};
    if (command == "cluster")
        return {{"Subcommands", "init join leave status token invite settings"}};
    return {};
}

}  // namespace foreshard
