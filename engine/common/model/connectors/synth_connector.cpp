// The generator of synthetic records.
#include "engine/common/model/connectors/all_connectors.h"

namespace foreshard {

Connector synthConnector()
{
    Connector connector{.name = "synth"};

    SourceDescriptor& source = connector.source.emplace();
    source.kind = SourceKind::kSynth;
    source.prefixes = {"synth:"};
    source.usage = "synth:NAME?seed=1&rate=5000";
    source.options = {{"seed", "7"},  {"rate", "1000"}, {"count", "100"},
                      {"keys", "50"}, {"types", "2"},   {"scenario", "flash-sale", "synth:shop"}};
    source.forms = {
        {translatable("Generator"), "synth", translatable("shop or mixed"), "", "rate=1000"}};
    return connector;
}

}  // namespace foreshard
