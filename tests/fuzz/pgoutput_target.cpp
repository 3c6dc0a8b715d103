#include "engine/connectors/postgres/change_decoder.h"
#include "tests/fuzz/fuzz_target.h"

#include <utility>

namespace foreshard::fuzz {
namespace {

// Parses and decodes a list of messages. Chunks have whole lines, and never move backwards.
void runPgoutput(BytesView input)
{
    std::vector<cdc::DatabaseTable> tables = {{.oid = 7}};
    tables[0].columns = {{.name = "k",
                          .type = 23,
                          .baseType = "int4",
                          .isUsed = true,
                          .number = 1,
                          .storedName = "k"},
                         {.name = "v",
                          .type = 1009,
                          .baseType = "text",
                          .isArray = true,
                          .number = 2,
                          .storedName = "v"}};
    cdc::StreamPosition position{"slot", 1, 0, {{1}}};
    cdc::Lsn newest = 0;
    cdc::ChangeDecoder decoder(
        position, tables,
        [&newest](const cdc::EventChunk& chunk) {
            FS_CHECK(chunk.byTable[0].ends_with("}\n") && chunk.bytes == chunk.byTable[0].size());
            FS_CHECK(std::exchange(newest, chunk.after.lsn) <= chunk.after.lsn);
            return Status{};
        },
        [](cdc::Lsn) { return Status{}; });
    for (const BytesView piece : pieces(input)) {
        const Result<cdc::StreamMessage> message = cdc::parseStreamMessage(piece);
        if (message.ok() && !decoder.take(*message).ok()) return;
    }
}

std::vector<Bytes> pgoutputSeeds()
{
    using namespace std::string_literals;
    const auto wide = [](char number) { return Bytes(7, '\0') + number; };
    const Bytes head = 'w' + Bytes(24, '\0');
    const Bytes oid = "\0\0\0\7"s;
    const Bytes key = "\0\2t\0\0\0\1"s + '1';
    const std::vector<Bytes> messages = {
        head + 'B' + wide(8) + wide(0) + oid,
        head + 'Y' + oid + "s\0t\0"s,
        head + 'R' + oid + "s\0t\0d\0\2\1k\0\0\0\0\x17\0\0\0\0\0v\0\0\0\3\xf1\0\0\0\0"s,
        head + 'I' + oid + 'N' + key + "t\0\0\0\x14"s + R"([0:2]={"a\"",NULL,b})",
        head + 'U' + oid + 'K' + key + "nN" + key + 'u',
        head + 'D' + oid + 'O' + key + 'n',
        head + "T\0\0\0\1\0"s + oid,
        head + "C\0"s + wide(8) + wide(9) + wide(0),
        'k' + wide(12) + wide(0) + '\1'};
    for (const Bytes& message : messages)
        FS_CHECK(cdc::parseStreamMessage(message).ok());
    return {joined(messages)};
}

}  // namespace

FuzzTarget pgoutputTarget() { return {"pgoutput", runPgoutput, pgoutputSeeds}; }

}  // namespace foreshard::fuzz
