#include "engine/query/sql/binding/nested_types.h"

#include "engine/query/sql/binding/bind_type.h"

#include <algorithm>
#include <span>

namespace foreshard::sql::planner {
namespace {

using TypeTokens = std::span<Token>;

// Deeper types are JSON.
constexpr std::size_t kWrittenTypeDepthMax = 12;

bool opensTypeList(const Token& token) { return token.is("<") || token.is("("); }

// The tokens before the first comma or closing bracket that is not within brackets.
std::size_t typeItemLength(TypeTokens tokens)
{
    std::size_t length = 0;
    for (int open = 0; length < tokens.size(); ++length) {
        const Token& token = tokens[length];
        open += opensTypeList(token) ? 1 : token.is(">") || token.is(")") ? -1 : 0;
        if (open < 0 || (open == 0 && token.is(","))) break;
    }
    return length;
}

// The position of the bracket that closes the second token; the size if there is none.
std::size_t endOfTypeList(TypeTokens type)
{
    std::size_t end = 1;
    do
        end += 1 + typeItemLength(type.subspan(end + 1));
    while (end < type.size() && type[end].is(","));
    return end;
}

void eraseTypeTokens(TypeTokens tokens)
{
    for (Token& token : tokens)
        token.sql = " ";
}

// Removes what only Flink writes after a type, such as NOT NULL and a description.
void eraseTypeRemarks(TypeTokens rest)
{
    static constexpr std::array kParts = {"precision", "varying", "with",  "without", "local",
                                          "time",      "zone",    "array", "(",       ")",
                                          "[",         "]",       ","};
    const auto remark = std::ranges::find_if(rest, [](const Token& token) {
        return token.kind != Token::Kind::kNumber
               && std::ranges::none_of(kParts, [&token](auto part) { return token.is(part); });
    });
    for (Token& token : rest)
        if (token.is("array")) token.sql = "[]";
    eraseTypeTokens({remark, rest.end()});
}

void rewriteTypeTokens(TypeTokens type, std::size_t depth);

// False: an item is not a name and a type.
bool rewriteMembers(TypeTokens list, std::size_t depth)
{
    for (;;) {
        const std::size_t length = typeItemLength(list);
        if (length < 2 || !list[0].isName() || !list[1].isName()) return false;
        list[0].kind = Token::Kind::kString;
        list[0].sql = inQuotes(list[0].text, '\'') + "::";
        rewriteTypeTokens(list.subspan(1, length - 1), depth);
        if (length == list.size()) return true;
        list[length].sql = ", ";  // a plain comma would end the column
        list = list.subspan(length + 1);
    }
}

void rewriteTypeTokens(TypeTokens type, std::size_t depth)
{
    const bool hasList = type.size() > 2 && opensTypeList(type[1])
                         && type[2].kind != Token::Kind::kNumber
                         && endOfTypeList(type) < type.size();
    const std::size_t end = hasList ? endOfTypeList(type) : 0;
    eraseTypeRemarks(type.subspan(end + 1));
    if (!hasList) return;
    const TypeTokens list = type.subspan(2, end - 2);
    const bool isTyped = depth < kWrittenTypeDepthMax && !list.empty();
    if (isTyped && type[0].is("array")) {
        eraseTypeTokens(type.first(2));
        rewriteTypeTokens(list, depth + 1);
        type[end].sql = "[]";
    } else if (isTyped && type[0].is("row") && rewriteMembers(list, depth + 1)) {
        type[0].sql = " \"$row\"";
        type[1].sql = "(";
        type[end].sql = ")";
    } else {
        eraseTypeTokens(type.first(end + 1));
        type[0].sql = " \"json\" ";
    }
}

}  // namespace

void rewriteNestedType(Tokens& tokens, std::size_t first)
{
    const TypeTokens rest = TypeTokens(tokens).subspan(first);
    if (rest.size() < 3 || !opensTypeList(rest[1])) return;
    if (const std::size_t end = endOfTypeList(rest); end < rest.size())
        rewriteTypeTokens(rest.first(end + 1), 0);
}

Result<DataType> bindColumnType(const Syntax& typeName)
{
    if (typeName["names"].items.back().text != "$row") return bindType(typeName);
    Fields members;
    for (const Syntax& member : typeName["typmods"].items) {
        if (member.type != "TypeCast") continue;
        const Result<DataType> type = bindColumnType(member["typeName"]);
        members.push_back(
            {member["arg"]["sval"].text, type.ok() ? *type : DataType{TypeKind::kJson}});
    }
    return withArrayBounds(rowOf(std::move(members)), typeName);
}

}  // namespace foreshard::sql::planner
