#include "engine/connectors/format/declared_fields.h"

#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {
namespace {

DeclaredField declaredFieldOf(const sql::Field& field)
{
    using enum DeclaredField::Kind;
    const sql::DataType type = field.type;
    DeclaredField declared{field.name, kOther};
    if (type.kind == sql::TypeKind::kBytes) declared.kind = kBytes;
    if (type.kind == sql::TypeKind::kJson) declared.kind = kJson;
    if (type.form == sql::TypeForm::kUuid) declared.kind = kUuid;
    if (type.isTypedArray()) declared.parts = {declaredFieldOf({"", sql::elementOf(type)})};
    for (const sql::Field& member : sql::detailOf(type).members)
        declared.parts.push_back(declaredFieldOf(member));
    return declared;
}

}  // namespace

Result<std::vector<DeclaredField>> declaredFieldsOf(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    std::vector<DeclaredField> fields;
    if (!plan || source >= plan->sources.size()) return fields;
    for (const sql::Field& column : plan->sources[source].columns)
        fields.push_back(declaredFieldOf(column));
    return fields;
}

}  // namespace foreshard
