#include "engine/connectors/encoding/avro_resolution.h"

#include "engine/connectors/encoding/avro_defaults.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

using AvroKind = AvroType::Kind;

BytesView withoutNamespace(BytesView name) { return name.substr(name.rfind('.') + 1); }

bool hasAvroAlias(const AvroType& type, BytesView name)
{
    return std::ranges::count(type.aliases, withoutNamespace(name), withoutNamespace) > 0;
}

bool isStringOrBytes(const AvroType& type)
{
    return (type.kind == AvroKind::kString || type.kind == AvroKind::kBytes) && !type.scale
           && !type.isUuid;
}

// Higher is better; 0 is no match. Numbers need no promotion, because they become JSON.
int matchQuality(const AvroType& writer, const AvroType& reader)
{
    if (writer.kind != reader.kind)
        return isStringOrBytes(writer) && isStringOrBytes(reader) ? 1 : 0;
    if (writer.name == reader.name) return 3;
    if (hasAvroAlias(reader, writer.name) || hasAvroAlias(writer, reader.name)) return 2;
    return withoutNamespace(writer.name) == withoutNamespace(reader.name) ? 1 : 0;
}

class AvroResolver {
public:
    // Queues the parts of both types that correspond. False: there are none.
    bool pair(AvroType& writer, const AvroType& reader)
    {
        if (writer.kind == AvroKind::kUnion) {
            const auto pairs = [&](const auto& branch) { return pair(*branch.type, reader); };
            return std::ranges::count_if(writer.members, pairs) > 0;
        }
        const AvroType* best = &reader;
        if (reader.kind == AvroKind::kUnion)
            for (const AvroType::Member& branch : reader.members)
                if (matchQuality(writer, *branch.type) > matchQuality(writer, *best))
                    best = branch.type;
        if (matchQuality(writer, *best) == 0) return false;
        if (seen_.insert(&writer).second) pending_.emplace_back(&writer, best);
        return true;
    }

    // A queue replaces recursion, because named types can form a chain of any length.
    Status run()
    {
        for (; !pending_.empty(); pending_.pop_front()) {
            AvroType& writer = *pending_.front().first;
            const AvroType& reader = *pending_.front().second;
            writer.kind = reader.kind;
            if (hasAvroAlias(reader, writer.name)) writer.name = reader.name;
            if (writer.kind == AvroKind::kRecord) resolveFields(writer, reader);
            if (writer.kind == AvroKind::kEnum) resolveSymbols(writer, reader);
            if (writer.kind == AvroKind::kArray || writer.kind == AvroKind::kMap)
                pair(*writer.members.front().type, *reader.members.front().type);
        }
        if (!defaults_.isExhausted()) return {};
        return Error{Errc::kInvalid, "the defaults of the reader schema are too large"};
    }

private:
    static void resolveSymbols(AvroType& writer, const AvroType& reader)
    {
        std::set<BytesView> known;
        for (const AvroType::Member& symbol : reader.members)
            known.insert(symbol.name);
        if (!known.contains(reader.defaultSymbol)) return;
        for (AvroType::Member& symbol : writer.members)
            if (!known.contains(symbol.name)) symbol.name = reader.defaultSymbol;
    }

    static std::vector<std::string> namesOf(const AvroType::Member& field)
    {
        std::vector<std::string> names = {field.name};
        names.insert(names.end(), field.aliases.begin(), field.aliases.end());
        return names;
    }

    void resolveFields(AvroType& writer, const AvroType& reader)
    {
        std::map<std::string, std::size_t> positions;
        for (std::size_t i = 0; i < writer.members.size(); ++i)
            for (const std::string& name : namesOf(writer.members[i]))
                positions.emplace(name, i);
        for (const AvroType::Member& field : reader.members) {
            const std::vector<std::string> names = namesOf(field);
            const auto written = std::ranges::find_if(
                names, [&](const std::string& name) { return positions.contains(name); });
            if (written == names.end()) {
                addDefault(field, writer);
                continue;
            }
            const std::size_t position = positions[*written];
            pair(*writer.members[position].type, *field.type);
            for (const std::string& name : names)
                if (positions.emplace(name, position).second)
                    writer.members[position].aliases.push_back(name);
        }
        writer.hasNameField = writer.hasNameField || reader.hasNameField;
    }

    // Registries accept defaults of the wrong type. Such a field stays absent.
    void addDefault(const AvroType::Member& field, AvroType& writer)
    {
        if (!field.defaultValue) return;
        if (std::optional<Bytes> value = defaults_.encode(*field.type, *field.defaultValue))
            writer.members.push_back({field.type, field.name, field.aliases, {}, std::move(value)});
    }

    std::deque<std::pair<AvroType*, const AvroType*>> pending_;
    std::set<const AvroType*> seen_;
    AvroDefaults defaults_;
};

}  // namespace

Result<bool> resolveAvro(AvroType& writer, const AvroType& reader)
{
    AvroResolver resolver;
    const bool matches = resolver.pair(writer, reader);
    FS_TRY_STATUS(resolver.run());
    return matches;
}

}  // namespace foreshard
