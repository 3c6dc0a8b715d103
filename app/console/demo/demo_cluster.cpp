#include "app/console/demo/demo_cluster.h"

#include "app/console/demo/shop_evening.h"
#include "engine/server/host/program_paths.h"

#include <fstream>
#include <unistd.h>

namespace foreshard {

Result<std::unique_ptr<DemoCluster>> DemoCluster::start(const std::string& folder,
                                                        const std::string& sql)
{
    std::ofstream job(folder + "/shop.sql");
    std::ofstream config(folder + "/shop.toml");
    job << sql;
    config << "[run]\n";
    for (const auto& [name, values] : shop_evening::settings()) {
        const bool isNumber = values.front().find_first_not_of("0123456789") == std::string::npos;
        const char* quote = isNumber ? "" : "\"";
        config << name << " = " << quote << values.front() << quote << '\n';
    }
    if (!job.flush() || !config.flush()) {
        return Error{Errc::kIo, "write the demo's job to " + folder
                                    + ": the disk is full: set TMPDIR to a folder with free space"};
    }
    auto cluster = std::make_unique<DemoCluster>();
    cluster->data_ = folder + "/m0";
    FS_TRY(cluster->port_, ReservedPort::reserve());
    const std::string output = folder + "/init.out";
    const std::vector<std::string> init{commandLineProgram(),
                                        "cluster",
                                        "init",
                                        "--name=m0",
                                        "--partitions=1",
                                        "--data=" + cluster->data_,
                                        "--address=" + cluster->port_.address,
                                        "--sql=" + folder + "/shop.sql",
                                        "--config=" + folder + "/shop.toml",
                                        "--checkpoints=dir:" + folder + "/checkpoints"};
    FS_TRY(cluster->process_, ChildProcess::start(init, {}, output));
    ::unlink(output.c_str());  // it receives a join token
    return cluster;
}

Status DemoCluster::poll()
{
    if (!process_->wait(Nanos{0})) return {};
    if (serves_ || !process_->succeeded()) {
        return Error{Errc::kUnavailable, "run the demo's cluster: its first machine "
                                             + process_->exitText() + ": start the demo again"};
    }
    serves_ = true;
    const std::vector<std::string> serve{commandLineProgram(), "serve", "--exit-with-stdin",
                                         "--data=" + data_};
    FS_TRY(process_, ChildProcess::start(serve, {}, data_ + ".log"));
    return {};
}

}  // namespace foreshard
