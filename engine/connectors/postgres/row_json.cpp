#include "engine/connectors/postgres/row_json.h"

#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/format/database_changes.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

// REQUIRES: `text` begins with the opening quote.
Bytes takeQuotedElement(BytesView& text)
{
    Bytes element;
    std::size_t at = 1;
    for (; at + 1 < text.size() && text[at] != '"'; ++at) {
        if (text[at] == '\\') ++at;
        element += text[at];
    }
    text.remove_prefix(std::min(at + 1, text.size()));
    return element;
}

}  // namespace

RowJson::RowJson(const Relation& relation, const DatabaseTable& table)
{
    constexpr BytesView kNumberTypes = " int2 int4 int8 oid float4 float8 numeric ";
    for (const Relation::Column& sent : relation.columns) {
        Member& member = members_.emplace_back();
        if (members_.size() > 1) member.label += ',';
        writeJsonText(sent.name, member.label);
        member.label += ':';
        const auto column = std::ranges::find(table.columns, sent.name, &TableColumn::name);
        if (column == table.columns.end() || column->type != sent.type) continue;
        if (column->isUsed) member.usedAs = "column " + sent.name + " of " + table.name;
        member.isJson = column->baseType == "json" || column->baseType == "jsonb";
        member.isBoolean = column->baseType == "bool";
        member.isNumber = kNumberTypes.find(' ' + column->baseType + ' ') != BytesView::npos;
        member.isArray = column->isArray;
    }
}

void RowJson::write(const Tuple& row, const Tuple& old, Bytes& out,
                    std::set<std::string>& losses) const
{
    using Kind = TupleValue::Kind;
    out += '{';
    for (std::size_t i = 0; i < members_.size(); ++i) {
        const Member& member = members_[i];
        const bool isInOld =
            row[i].kind == Kind::kUnchanged && !old.empty() && old[i].kind == Kind::kText;
        const TupleValue& value = isInOld ? old[i] : row[i];
        out += member.label;
        if (value.kind == Kind::kNull)
            out += "null";
        else if (value.kind == Kind::kUnchanged)
            writeJsonText(kUnchangedValue, out);
        else if (member.isArray)
            member.writeArray(value.text, out, losses);
        else
            member.writeValue(value.text, out);
    }
    out += '}';
}

void RowJson::Member::writeValue(BytesView text, Bytes& out) const
{
    if (isBoolean)
        out += text == "t" ? "true" : "false";
    else if (isNumber && text.find_first_not_of("0123456789-.e+") == BytesView::npos)
        out += text;
    else
        writeJsonText(text, out);
}

// A JSON string or null stays quoted, because a sink takes the text of each element.
void RowJson::Member::writeElement(BytesView text, Bytes& out, std::set<std::string>& losses) const
{
    if (isJson && text.find_first_of("\"n") != text.find_first_not_of(" \t\r\n")) {
        for (const char c : text)
            out += c == '\n' || c == '\r' ? ' ' : c;
        return;
    }
    if (isJson && !usedAs.empty())
        losses.insert(usedAs + " has a JSON string or null as an element, which the job "
"reads as a string with its JSON text");
    writeValue(text, out);
}

void RowJson::Member::writeArray(BytesView text, Bytes& out, std::set<std::string>& losses) const
{
    if (text.starts_with('[') && !usedAs.empty())
        losses.insert(usedAs
                      + " has an array whose first index is not 1, but the job counts from 1");
    constexpr BytesView kSigns = "{},";
    text.remove_prefix(std::min(text.find('{'), text.size()));  // bounds, as in [0:1]={1,2}
    while (!text.empty()) {
        const BytesView word = text.substr(0, text.find_first_of(kSigns));
        if (word.starts_with('"')) {
            writeElement(takeQuotedElement(text), out, losses);
            continue;
        }
        if (word.empty())
            out += "[],"[kSigns.find(text.front())];
        else if (word == "NULL")
            out += "null";
        else
            writeElement(word, out, losses);
        text.remove_prefix(std::max<std::size_t>(word.size(), 1));
    }
}

}  // namespace foreshard::cdc
