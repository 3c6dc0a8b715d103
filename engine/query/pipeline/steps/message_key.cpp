#include "engine/query/pipeline/steps/message_key.h"

#include "engine/common/model/rows/text_column.h"

namespace foreshard::sql {
namespace {

// These follow the two paths of each key column.
enum KeyExtra : std::size_t {
    kBarePayload,
    kBareKey,
    kKeySchema,
    kKeySchemaName,
    kRoutedTable,
    kRoutedTableInPayload
};

// The key is wrapped in an object, so that one scan also finds a key that is a single value.
std::vector<std::string> messageKeyPaths(const SourceTable& table)
{
    std::vector<std::string> paths;
    for (const std::size_t column : table.primaryKey)
        for (const char* prefix : {"k.", "k.payload."})
            paths.push_back(prefix + table.columns[column].name);
    paths.insert(paths.end(),
                 {"k.payload", "k", "k.schema", "k.schema.name", "k.__dbz__physicalTableIdentifier",
                  "k.payload.__dbz__physicalTableIdentifier"});
    return paths;
}

std::vector<std::string> keySchemaPaths(const SourceTable& table)
{
    std::vector<std::string> paths(table.primaryKey.size() + 1);
    for (std::size_t i = 0; i < table.primaryKey.size(); ++i)
        paths[i] = table.columns[table.primaryKey[i]].name;
    return paths;
}

}  // namespace

MessageKey::MessageKey(const SourceTable& table)
    : parts_(table.primaryKey.size()),
      scan_(messageKeyPaths(table), {true}),
      schema_(keySchemaPaths(table))
{
}

void MessageKey::read(BytesView key)
{
    key_ = key;
    isJson_ = (key.starts_with('{') || key.starts_with('"'))
              && scan_.read(wrapped_.assign("{\"k\":").append(key) += '}');
    schema_.use(textAt(kKeySchema));
}

BytesView MessageKey::textAt(std::size_t extra) const
{
    const JsonScan::Captured& field = scan_.at(2 * parts_ + extra);
    return isJson_ && (field.isPlain() || field.found == JsonScan::Found::kOther) ? field.text
                                                                                  : kNullText;
}

MessageKey::Part MessageKey::part(std::size_t position) const
{
    if (!isJson_) return {parts_ == 1 ? key_ : kNullText};
    const std::size_t places = parts_ == 1 ? 4 : 2;
    for (std::size_t i = 0; i < places; ++i) {
        const JsonScan::Captured& field = scan_.at(2 * position + i);
        if (field.isPlain() || (i < 2 && field.found == JsonScan::Found::kOther))
            return {field.text, field.found == JsonScan::Found::kNumber,
                    schema_.type(i < 2 ? position : parts_)};
    }
    return {};
}

bool MessageKey::isOpaque() const
{
    return key_.starts_with('\0') || (key_.starts_with("Struct{") && key_.ends_with('}'));
}

BytesView MessageKey::tableName() const
{
    for (const KeyExtra place : {kRoutedTable, kRoutedTableInPayload})
        if (!textAt(place).empty()) return textAt(place);
    const BytesView name = textAt(kKeySchemaName);
    return name.ends_with(".Key") ? name.substr(0, name.rfind('.')) : kNullText;
}

}  // namespace foreshard::sql
