#include "engine/connectors/source/shares/partitioning.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job/job.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/source_kinds.h"

#include <algorithm>
#include <charconv>
#include <zlib.h>

namespace foreshard {
namespace {

// Austin Appleby's MurmurHash2, with Kafka's seed.
std::uint32_t murmur2(BytesView key)
{
    constexpr std::uint32_t kFactor = 0x5BD1E995;
    std::uint32_t hash = 0x9747B28CU ^ static_cast<std::uint32_t>(key.size());
    for (; key.size() >= sizeof hash; key.remove_prefix(sizeof hash)) {
        const std::uint32_t word = loadNumber<std::uint32_t>(key.data()) * kFactor;
        hash = hash * kFactor ^ (word ^ word >> 24U) * kFactor;
    }
    for (std::size_t i = 0; i < key.size(); ++i)
        hash ^= std::uint32_t{static_cast<std::uint8_t>(key[i])} << (8 * i);
    if (!key.empty()) hash *= kFactor;
    hash = (hash ^ hash >> 13U) * kFactor;
    return hash ^ hash >> 15U;
}

std::uint32_t fnv1a(BytesView key)
{
    std::uint32_t hash = 0x811C9DC5;
    for (const char c : key)
        hash = (hash ^ static_cast<std::uint8_t>(c)) * 0x01000193U;
    return hash;
}

bool readWholeNumber(std::string_view text, std::uint32_t& number)
{
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return error == std::errc{} && end == text.end();
}

std::optional<std::string> queryValue(std::string_view query, const std::string& name)
{
    const std::string all = '&' + std::string(query) + '&';
    const std::size_t found = all.find('&' + name + '=');
    if (found == std::string::npos) return std::nullopt;
    const std::size_t begin = found + name.size() + 2;
    return percentDecoded(all.substr(begin, all.find('&', begin) - begin));
}

Error invalidDeclaration(const std::string& name, const std::string& advice)
{
    return {Errc::kInvalid, "the source's " + name + "=: invalid value: " + advice};
}

}  // namespace

std::uint32_t partitionHash(Partitioner partitioner, BytesView key)
{
    switch (partitioner) {
        case Partitioner::kMurmur2:
            return murmur2(key) & 0x7FFFFFFFU;
        case Partitioner::kCrc32:
            return static_cast<std::uint32_t>(
                ::crc32_z(0, reinterpret_cast<const Bytef*>(key.data()), key.size()));
        case Partitioner::kFnv1a: {
            const std::uint32_t hash = fnv1a(key);
            return std::min(hash, 0 - hash);  // the magnitude of the signed hash
        }
        case Partitioner::kNats:
            break;
    }
    return fnv1a(key);
}

Result<Partitioning> partitioningOf(const std::string& uri)
{
    Partitioning out;
    const BrokerTraits* broker = brokerTraitsOf(uri);
    const std::size_t question = uri.find('?');
    if (broker == nullptr || question == std::string::npos) return out;
    const std::string query = uri.substr(question + 1);
    const auto field = queryValue(query, "partitioned-by");
    const auto name = queryValue(query, "partitioner");
    const auto count = queryValue(query, "partitions");
    if (!field && !name && !count) return out;
    out.field = field.value_or("");
    if (out.field.empty() || out.field.find(',') != std::string::npos)
        return invalidDeclaration("partitioned-by", "name the one field that producers hash");
    const auto partitioner = named<Partitioner>(name.value_or(broker->partitioner));
    if (!partitioner) return invalidDeclaration("partitioner", "use murmur2|crc32|fnv1a|nats");
    out.partitioner = *partitioner;
    if (count && (!readWholeNumber(*count, out.inputs) || out.inputs == 0))
        return invalidDeclaration("partitions", "use the topic's number of partitions");
    if (!broker->dividedByRanges) return out;
    const std::size_t target = uri.rfind('/', question) + 1;
    FS_TRY(const auto streams,
           NameRange::parse(percentDecoded(uri.substr(target, question - target))));
    FS_TRY(const auto subjects, NameRange::parse(queryValue(query, "subject").value_or("")));
    out.inputs = std::max({streams.count, subjects.count, 1U});
    return out;
}

bool areCoPartitioned(const Partitioning& left, const Partitioning& right, std::uint32_t partitions)
{
    return !left.field.empty() && !right.field.empty() && left.partitioner == right.partitioner
           && left.modulus(partitions) == right.modulus(partitions);
}

std::optional<std::size_t> partitionedKeyPart(const StreamSchema& schema, std::uint32_t partitions)
{
    const Result<Partitioning> first = partitioningOf(sourceText(schema, 0));
    std::optional<std::size_t> part;
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        const Result<Partitioning> declared = partitioningOf(sourceText(schema, i));
        const Result<StreamSchema> own = schemaOfSource(schema, i);
        if (!declared.ok() || !own.ok() || !areCoPartitioned(*first, *declared, partitions))
            return std::nullopt;
        const std::vector<std::string> key = keyFieldsOf(*own);
        const auto at =
            static_cast<std::size_t>(std::ranges::find(key, declared->field) - key.begin());
        if (at == key.size() || part.value_or(at) != at) return std::nullopt;
        part = at;
    }
    return part;
}

Result<NameRange> NameRange::parse(const std::string& name)
{
    const std::size_t dots = name.find("..");
    const std::size_t open = name.rfind('{', dots);
    const std::size_t close = name.find('}', dots);
    if (open == std::string::npos || close == std::string::npos) return NameRange{name};
    NameRange range{name.substr(0, open), name.substr(close + 1)};
    range.width = dots - open - 1;
    std::uint32_t last = 0;
    if (!readWholeNumber(name.substr(open + 1, range.width), range.first)
        || !readWholeNumber(name.substr(dots + 2, close - dots - 2), last) || last < range.first
        || last - range.first >= kCountMax || range.suffix.find("..") != std::string::npos)
        return Error{Errc::kInvalid,
                     "the source's range " + readable(name.substr(open, close + 1 - open))
                         + " is invalid: write one range of up to " + std::to_string(kCountMax)
                         + " ascending numbers, such as {0..7}"};
    range.count = last - range.first + 1;
    return range;
}

std::string NameRange::at(std::uint32_t index) const
{
    if (count == 0) return prefix;
    const std::string number = std::to_string(first + index);
    return prefix + std::string(width - std::min(width, number.size()), '0') + number + suffix;
}

}  // namespace foreshard
