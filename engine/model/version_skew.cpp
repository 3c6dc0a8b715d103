#include "engine/model/version_skew.h"

namespace foreshard {

std::string skewText(Protocols protocols)
{
    return "this program speaks protocol " + std::to_string(protocols.client)
           + " and the engine protocol " + std::to_string(protocols.engine)
           + ", so it may look and change nothing: "
           + (protocols.client < protocols.engine
                  ? "upgrade this program"
                  : "use the program of the engine's version until the engine is upgraded");
}

}  // namespace foreshard
