#include "engine/common/model/version_skew.h"

namespace foreshard {

std::string skewText(Protocols protocols)
{
    return "this program uses protocol " + std::to_string(protocols.client)
           + " and the engine protocol " + std::to_string(protocols.engine)
           + ", so the connection is read-only: "
           + (protocols.client < protocols.engine
                  ? "upgrade this program"
                  : "use a program of the engine's version until the engine is upgraded");
}

}  // namespace foreshard
