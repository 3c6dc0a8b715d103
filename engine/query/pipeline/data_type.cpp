#include "engine/query/pipeline/data_type.h"

#include <algorithm>
#include <map>
#include <mutex>

namespace foreshard::sql {
namespace {

// Unlike operator==, the key also tells the planner's hints apart.
std::string internKeyOf(const TypeDetail& detail)
{
    std::string key;
    const auto addText = [&key](const std::string& text) {
        key.append(std::to_string(text.size())).append(":").append(text);
    };
    const auto addType = [&](DataType type) {
        key += {static_cast<char>(type.kind),    static_cast<char>(type.scale),
                static_cast<char>(type.form),    static_cast<char>(type.digits),
                static_cast<char>(type.isLoose), static_cast<char>(type.isTypedText)};
        addText(std::to_string(type.modifier));
        addText(std::to_string(std::bit_cast<std::uintptr_t>(type.detail)));
    };
    addType(detail.element);
    for (const Field& member : detail.members) {
        addText(member.name);
        addType(member.type);
    }
    key += ';';
    std::ranges::for_each(detail.labels, addText);
    return key;
}

// Interns immutable values, so no caller can observe another one.
class DetailPool {
public:
    const TypeDetail* intern(TypeDetail&& detail)
    {
        std::string key = internKeyOf(detail);
        const std::scoped_lock lock(mutex_);
        return &details_.try_emplace(std::move(key), std::move(detail)).first->second;
    }

private:
    std::mutex mutex_;
    std::map<std::string, TypeDetail> details_;
};

}  // namespace

bool isSameDetail(const TypeDetail* a, const TypeDetail* b)
{
    if (a == nullptr || b == nullptr) return a == b;
    return a->element == b->element && a->labels == b->labels
           && std::ranges::equal(a->members, b->members, [](const Field& x, const Field& y) {
                  return x.name == y.name && x.type == y.type;
              });
}

DataType withDetail(DataType type, TypeDetail detail)
{
    static DetailPool pool;
    const bool isEmpty =
        detail.element.kind == TypeKind::kNull && detail.members.empty() && detail.labels.empty();
    // No plan could store a deeper type.
    const bool isTooDeep = depthOf({.detail = &detail}) > TypeDetail::kDepthMax;
    type.detail = isEmpty || isTooDeep ? nullptr : pool.intern(std::move(detail));
    return type;
}

const TypeDetail& detailOf(DataType type)
{
    static const TypeDetail kNoDetail;
    return type.detail == nullptr ? kNoDetail : *type.detail;
}

DataType arrayOf(DataType element)
{
    const DataType array{TypeKind::kJson, 0, TypeForm::kArray};
    return element == DataType{TypeKind::kJson} ? array : withDetail(array, {.element = element});
}

DataType rowOf(Fields members)
{
    return withDetail({TypeKind::kJson}, {.members = std::move(members)});
}

DataType elementOf(DataType array)
{
    return array.isTypedArray() ? array.detail->element : DataType{TypeKind::kJson};
}

DataType innermostOf(DataType type)
{
    while (type.isArray())
        type = elementOf(type);
    return type;
}

std::size_t depthOf(DataType type)
{
    if (type.detail == nullptr) return 0;
    std::size_t depth = depthOf(type.detail->element);
    for (const Field& member : type.detail->members)
        depth = std::max(depth, depthOf(member.type));
    return depth + 1;
}

}  // namespace foreshard::sql
