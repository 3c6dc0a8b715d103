#include "engine/job/directory/stream_words.h"

#include "engine/common/base/crc32c.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/job/job_rules.h"

namespace foreshard {

std::string sourcesOf(const StreamSchema& schema, const std::string& between)
{
    std::string text;
    for (const NamedSource& source : schema.sources)
        text += (text.empty() ? "" : between) + source.name + '=' + source.uri;
    return text.empty() ? schema.source : text;
}

std::string describe(const StreamSchema& schema)
{
    std::string text = "--source " + sourcesOf(schema, " --source ");
    const auto add = [&text](const char* flag, const std::string& value) {
        if (!value.empty()) text += std::string(" ") + flag + " " + value;
    };
    add("--pattern", schema.pattern);
    add("--key", schema.keyField);
    add("--time", schema.timeField);
    add("--type", schema.typeField);
    add("--value", schema.valueField);
    add("--agg", schema.aggregates);
    add("--where", schema.where);
    for (const std::string& word : schema.dialect)
        if (!isImplicitWord(word)) text += " --" + word;
    for (const std::string& let : schema.lets)
        add("--let", let);
    for (const NamedSource& source : schema.sources)
        for (const std::string& option : source.options)
            if (!isImplicitWord(option)) add("--set", source.name + '.' + option);
    for (const OperatorText& one : schema.operators) {
        add("--operator", one.text);
        if (!one.code.empty())
            text += " (its code has the checksum " + std::to_string(crc32c(one.code)) + ")";
    }
    if (schema.recordBytesMax != StreamSchema{}.recordBytesMax)
        add("--record-max", std::to_string(schema.recordBytesMax));
    return text;
}

bool isSameStream(StreamSchema stored, const StreamSchema& wanted)
{
    const auto readdress = [](std::string& own, const std::string& given) {
        if (isSameInput(own, given)) own = given;
    };
    readdress(stored.source, wanted.source);
    for (std::size_t i = 0; i < std::min(stored.sources.size(), wanted.sources.size()); ++i)
        readdress(stored.sources[i].uri, wanted.sources[i].uri);
    return hasSameMeaning(stored, underStoredRules(wanted, stored));
}

}  // namespace foreshard
