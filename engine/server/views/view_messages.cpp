#include "engine/server/views/view_messages.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/sql/problem.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kViewProtocol = 1;
constexpr std::uint8_t kDetailedType = 255;  // in place of a kind
// Not a valid view, so older readers stop here.
constexpr BytesView kDefinitionsMark{"\0\0\1\0", 4};

void appendViewName(Bytes& out, const std::string& name)
{
    appendVarint(out, name.size());
    out += name;
}

void appendViewType(Bytes& out, sql::DataType type)
{
    if (type.detail != nullptr || type.modifier != 0 || type.form > sql::TypeForm::kArray)
        return appendViewName(out += static_cast<char>(kDetailedType), sql::encodeType(type));
    out +=
        {static_cast<char>(type.kind), static_cast<char>(type.scale), static_cast<char>(type.form)};
}

std::optional<sql::DataType> takeViewType(NumberReader& reader)
{
    const auto kind = reader.take<std::uint8_t>();
    if (kind == kDetailedType) return sql::decodeType(reader.takeBytes(takeVarint(reader)));
    const sql::DataType type{sql::TypeKind{kind}, reader.take<std::uint8_t>(),
                             sql::TypeForm{reader.take<std::uint8_t>()}};
    if (type.kind > sql::TypeKind::kTime || type.form > sql::TypeForm::kArray) return std::nullopt;
    return type;
}

bool takeView(NumberReader& reader, sql::Output& view)
{
    view.name = reader.takeBytes(takeVarint(reader));
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
        sql::Field& field = view.columns.emplace_back();
        field.name = reader.takeBytes(takeVarint(reader));
        const std::optional<sql::DataType> type = takeViewType(reader);
        if (!type) return false;
        field.type = *type;
    }
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left)
        if (view.primaryKey.emplace_back(takeVarint(reader)) >= view.columns.size()) return false;
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
        const std::uint64_t key = takeVarint(reader);
        if (key / 4 >= view.columns.size()) return false;
        view.order.push_back({key / 4, (key & 2U) != 0, (key & 1U) != 0});
    }
    return reader.ok();
}

}  // namespace

Bytes encodeViewMessage(const ViewMessage& message)
{
    Bytes out;
    for (const std::uint64_t number :
         {kViewProtocol, static_cast<std::uint64_t>(message.kind), message.reader, message.session,
          message.number, message.bytesMax, static_cast<std::uint64_t>(message.commits)})
        appendVarint(out, number);
    return out + message.body;
}

std::optional<ViewMessage> decodeViewMessage(BytesView bytes)
{
    NumberReader reader(bytes);
    if (takeVarint(reader) != kViewProtocol) return std::nullopt;
    ViewMessage message{ViewMessage::Kind{reader.take<std::uint8_t>()}};
    for (auto* number : {&message.reader, &message.session, &message.number, &message.bytesMax})
        *number = takeVarint(reader);
    message.commits = takeVarint(reader) != 0;
    message.body = reader.rest();
    if (!reader.ok() || message.kind > ViewMessage::Kind::kOmitted) return std::nullopt;
    return message;
}

Bytes encodeView(const sql::Output& view)
{
    Bytes out;
    appendViewName(out, view.name);
    appendVarint(out, view.columns.size());
    for (const auto& [name, type] : view.columns) {
        appendViewName(out, name);
        appendViewType(out, type);
    }
    appendVarint(out, view.primaryKey.size());
    for (const std::size_t column : view.primaryKey)
        appendVarint(out, column);
    appendVarint(out, view.order.size());
    for (const sql::SortKey& key : view.order)
        appendVarint(out, 4 * key.column + (key.descending ? 2U : 0U) + (key.nullsFirst ? 1U : 0U));
    return out;
}

Bytes encodeViewDefinitions(const sql::Options& definitions)
{
    Bytes out(kDefinitionsMark);
    for (const auto& [name, query] : definitions) {
        appendViewName(out, name);
        appendViewName(out, query);
    }
    return out;
}

std::vector<sql::Output> decodeViews(BytesView bytes)
{
    std::vector<sql::Output> views;
    NumberReader reader(bytes);
    while (takeView(reader, views.emplace_back())) {
    }
    views.pop_back();
    while (reader.ok()) {
        const BytesView name = reader.takeBytes(takeVarint(reader));
        const BytesView query = reader.takeBytes(takeVarint(reader));
        for (sql::Output& view : views)
            if (reader.ok() && sameName(view.name, name)) view.options["query"] = query;
    }
    return views;
}

}  // namespace foreshard
