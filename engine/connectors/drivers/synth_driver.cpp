// The generator of synthetic records.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/source/shop_stream.h"
#include "engine/connectors/source/synth.h"

namespace foreshard {
namespace {

Result<SourceSample> sampleGenerator(const std::string& text)
{
    FS_TRY(const SourceUri uri, parseSourceUri(text));
    StreamSchema schema;
    schema.source = "synth:" + uri.name + "?rate=0&count=1000";
    for (const auto& [name, value] : uri.parameters)
        if (name != "rate" && name != "count")
            schema.source.append("&").append(name).append("=").append(value);
    PosixDisk disk;
    FS_TRY(const auto reader, openSource(schema, disk, {}, 0, nullptr, true));
    FS_TRY(const Bytes rows, sampleOf(*reader));
    Bytes header;
    const auto name = [&header](const auto& columns) {
        for (const auto& column : columns)
            header.append(header.empty() ? "" : ",").append(column);
    };
    if (uri.name == "shop")
        name(ShopStream::kColumns);
    else
        name(SynthGenerator::kColumns);
    return SourceSample{.rows = header + (uri.name == "shop" ? "\n" : ",payload\n") + rows};
}

}  // namespace

ConnectorDriver synthDriver()
{
    ConnectorDriver driver;
    driver.source.test = sampleGenerator;
    return driver;
}

}  // namespace foreshard
