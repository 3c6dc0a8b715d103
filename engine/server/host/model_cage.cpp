#include "engine/server/host/model_cage.h"

#include "engine/server/host/program_paths.h"
#include "engine/common/env/real/cage.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/forecast/predict/torch_forecaster.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

AskCage modelCage()
{
    const auto cage =
        std::make_shared<Cage>(std::vector<std::string>{commandLineProgram(), kCagedModelCommand});
    return [cage](BytesView question, Nanos patience) { return cage->ask(question, patience); };
}

namespace {

// LibTorch looks at the machine when it is first used, and cannot once it is locked in: the shipped
// model makes it do so before.
Result<TorchModule> warmModule()
{
    FS_TRY(TorchModule module, TorchModule::open(predictorModulePaths()));
    PosixDisk disk;
    const std::string path = findModel();
    FS_TRY(const VerifiedModel shipped, readModel(disk, path));
    const auto model = module.loadVerified(shipped.manifest, path, shipped.bytes);
    if (!model.ok()) return model.error();
    return module;
}

}  // namespace

int runCagedModel()
{
    Result<TorchModule> module = warmModule();
    if (!module.ok())
        return serveCaged([&module](BytesView) { return "-" + module.error().message; });
    CagedModelServer server(std::move(*module));
    return serveCaged([&server](BytesView question) { return server.answer(question); });
}

}  // namespace foreshard
