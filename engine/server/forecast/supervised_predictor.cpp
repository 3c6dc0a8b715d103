#include "engine/server/forecast/supervised_predictor.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/forecast/predict/predictor_service.h"
#include "engine/server/host/predictor_model.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/machine/child_priority.h"

#include <unistd.h>

namespace foreshard {

Error runSupervisedPredictor(const SupervisedPredictor& options)
{
    yieldToParentProcess();
    ZmqNetwork network;
    PredictorService::Options service;
    if (const Status status = network.listen(options.listen, service.name); !status.ok())
        return status.error();
    PosixDisk disk;
    SystemRandom random;
    SideThread model("fs-model", "the model");
    SideThread learner("fs-learner", "the training of the model");
    SideThread advisor("fs-advisor", "the capacity forecast");
    StrandThread strand("fs-predictor");
    service.advice = capacityAdvice(disk, advisor, options.capacityModel, options.keys);
    PredictorService predictor(
        {strand, disk, network, random},
        predictorModel({disk, model, learner, options.model, predictorModulePaths(), options.keys}),
        std::move(service));
    strand.post([&predictor] { FS_CHECK(predictor.start().ok()); });
    for (char byte = 0; ::read(STDIN_FILENO, &byte, 1) > 0;) {
    }
    ::_exit(0);  // a model may never return
}

}  // namespace foreshard
