// Lua's errors pass through all of these functions, so they own nothing.
#include "engine/query/operator/lua_patterns.h"

#include "engine/query/operator/pattern_matcher.h"

#include <algorithm>
#include <cstring>
#include <lua.hpp>

namespace foreshard {
namespace {

constexpr int kStepsUpvalue = lua_upvalueindex(1);
constexpr int kReplacementArgument = 3;

std::int64_t& patternStepsOf(lua_State* lua)
{
    return *static_cast<std::int64_t*>(lua_touserdata(lua, kStepsUpvalue));
}

void spendPatternSteps(lua_State* lua, std::size_t steps)
{
    if ((patternStepsOf(lua) -= static_cast<std::int64_t>(steps)) >= 0) return;
    luaL_error(
        lua,
        "pattern matching exceeded 200 million steps: simplify the pattern, or shorten the text");
}

BytesView stringArgument(lua_State* lua, int index)
{
    std::size_t size = 0;
    const char* const data = luaL_checklstring(lua, index, &size);
    return {data, size};
}

void pushOffset(lua_State* lua, std::size_t offset)
{
    lua_pushinteger(lua, static_cast<lua_Integer>(offset));
}

// The third argument of find and match, from 0.
std::size_t startArgument(lua_State* lua, BytesView text)
{
    const std::ptrdiff_t given = luaL_optint(lua, 3, 1);
    const std::ptrdiff_t start = given < 0 ? given + std::ssize(text) : given - 1;
    return static_cast<std::size_t>(std::clamp<std::ptrdiff_t>(start, 0, std::ssize(text)));
}

// The successive matches of a pattern in a text.
class PatternSearch {
public:
    PatternSearch(lua_State* lua, BytesView text, BytesView pattern, bool mayAnchor = true)
        : lua_(lua),
          text_(text),
          isAnchored_(mayAnchor && pattern.starts_with('^')),
          matcher_(text, pattern.substr(isAnchored_ ? 1 : 0), patternStepsOf(lua))
    {
    }

    bool findFrom(std::size_t start)
    {
        const std::int64_t& stepsLeft = patternStepsOf(lua_);
        for (begin_ = start; begin_ <= text_.size(); ++begin_) {
            end_ = matcher_.matchAt(begin_);
            if (matcher_.fault() != nullptr) luaL_error(lua_, "%s", matcher_.fault());
            if (stepsLeft < 0) spendPatternSteps(lua_, 0);
            if (end_ != PatternMatcher::kNoMatch) return true;
            if (isAnchored_) break;
        }
        return false;
    }

    std::size_t begin() const { return begin_; }
    std::size_t end() const { return end_; }
    std::size_t nextStart() const { return isAnchored_ ? SIZE_MAX : std::max(end_, begin_ + 1); }
    bool hasCaptures() const { return matcher_.captureCount() > 0; }

    void pushMatch() const { lua_pushlstring(lua_, text_.data() + begin_, end_ - begin_); }

    // Without captures, the whole match is the first.
    void pushCapture(unsigned index) const
    {
        if (index == 0 && !hasCaptures()) return pushMatch();
        if (index >= matcher_.captureCount()) luaL_error(lua_, "invalid capture index");
        if (!matcher_.isClosed(index)) luaL_error(lua_, "unfinished capture");
        const PatternMatcher::Span span = matcher_.capture(index);
        if (span.end == PatternMatcher::kPosition) return pushOffset(lua_, span.begin + 1);
        lua_pushlstring(lua_, text_.data() + span.begin, span.end - span.begin);
    }

    int pushCaptures() const
    {
        const unsigned count = std::max(1U, matcher_.captureCount());
        luaL_checkstack(lua_, static_cast<int>(count), "too many captures");
        for (unsigned index = 0; index < count; ++index)
            pushCapture(index);
        return static_cast<int>(count);
    }

private:
    lua_State* lua_;
    BytesView text_;
    bool isAnchored_;
    PatternMatcher matcher_;
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
};

int pushNoMatch(lua_State* lua)
{
    lua_pushnil(lua);
    return 1;
}

int pushBounds(lua_State* lua, std::size_t begin, std::size_t end)
{
    pushOffset(lua, begin + 1);
    pushOffset(lua, end);
    return 2;
}

// memmem() takes linear time.
int findPlainText(lua_State* lua, BytesView text, BytesView wanted, std::size_t start)
{
    const auto* const found = static_cast<const char*>(
        ::memmem(text.data() + start, text.size() - start, wanted.data(), wanted.size()));
    const auto at = found == nullptr ? text.size() : static_cast<std::size_t>(found - text.data());
    spendPatternSteps(lua, (at - start + wanted.size()) / 16);
    return found == nullptr ? pushNoMatch(lua) : pushBounds(lua, at, at + wanted.size());
}

int boundedFind(lua_State* lua)
{
    const BytesView text = stringArgument(lua, 1);
    const BytesView pattern = stringArgument(lua, 2);
    const std::size_t start = startArgument(lua, text);
    if (lua_toboolean(lua, 4) != 0 || pattern.find_first_of("$%(*+-.?[^") == BytesView::npos)
        return findPlainText(lua, text, pattern, start);
    PatternSearch search(lua, text, pattern);
    if (!search.findFrom(start)) return pushNoMatch(lua);
    const int bounds = pushBounds(lua, search.begin(), search.end());
    return bounds + (search.hasCaptures() ? search.pushCaptures() : 0);
}

int boundedMatch(lua_State* lua)
{
    const BytesView text = stringArgument(lua, 1);
    PatternSearch search(lua, text, stringArgument(lua, 2));
    return search.findFrom(startArgument(lua, text)) ? search.pushCaptures() : pushNoMatch(lua);
}

// Its upvalues are the steps, the text, the pattern and the next start.
int nextOfGmatch(lua_State* lua)
{
    constexpr int kStart = lua_upvalueindex(4);
    PatternSearch search(lua, stringArgument(lua, lua_upvalueindex(2)),
                         stringArgument(lua, lua_upvalueindex(3)), false);
    if (!search.findFrom(static_cast<std::size_t>(lua_tointeger(lua, kStart)))) return 0;
    pushOffset(lua, search.nextStart());
    lua_replace(lua, kStart);
    return search.pushCaptures();
}

int boundedGmatch(lua_State* lua)
{
    stringArgument(lua, 1);
    stringArgument(lua, 2);
    for (const int index : {kStepsUpvalue, 1, 2})
        lua_pushvalue(lua, index);
    pushOffset(lua, 0);
    lua_pushcclosure(lua, nextOfGmatch, 4);
    return 1;
}

void appendTemplate(lua_State* lua, const PatternSearch& search, luaL_Buffer& out)
{
    BytesView rest = stringArgument(lua, kReplacementArgument);
    spendPatternSteps(lua, rest.size());
    for (std::size_t at = rest.find('%'); at != BytesView::npos; at = rest.find('%')) {
        luaL_addlstring(&out, rest.data(), at);
        const char escaped = at + 1 < rest.size() ? rest[at + 1] : '\0';
        rest.remove_prefix(std::min(at + 2, rest.size()));
        if (escaped == '0')
            search.pushMatch();
        else if (escaped >= '1' && escaped <= '9')
            search.pushCapture(static_cast<unsigned>(escaped - '1'));
        else
            lua_pushlstring(lua, &escaped, 1);
        luaL_addvalue(&out);
    }
    luaL_addlstring(&out, rest.data(), rest.size());
}

void appendReplacement(lua_State* lua, const PatternSearch& search, luaL_Buffer& out)
{
    if (lua_isstring(lua, kReplacementArgument) != 0) return appendTemplate(lua, search, out);
    if (lua_istable(lua, kReplacementArgument)) {
        search.pushCapture(0);
        lua_gettable(lua, kReplacementArgument);
    } else {
        lua_pushvalue(lua, kReplacementArgument);
        lua_call(lua, search.pushCaptures(), 1);
    }
    if (lua_toboolean(lua, -1) == 0) {
        lua_pop(lua, 1);
        search.pushMatch();
    }
    if (lua_isstring(lua, -1) == 0)
        luaL_error(lua, "invalid replacement value (a %s)", luaL_typename(lua, -1));
    luaL_addvalue(&out);
}

int boundedGsub(lua_State* lua)
{
    const BytesView text = stringArgument(lua, 1);
    PatternSearch search(lua, text, stringArgument(lua, 2));
    const int countMax = luaL_optint(lua, 4, INT32_MAX);
    if (lua_isstring(lua, kReplacementArgument) == 0 && !lua_istable(lua, kReplacementArgument)
        && !lua_isfunction(lua, kReplacementArgument))
        return luaL_argerror(lua, kReplacementArgument, "string/function/table expected");
    luaL_Buffer out;
    luaL_buffinit(lua, &out);
    int count = 0;
    std::size_t copied = 0;
    for (; count < countMax && search.findFrom(count == 0 ? 0 : search.nextStart()); ++count) {
        luaL_addlstring(&out, text.data() + copied, search.begin() - copied);
        appendReplacement(lua, search, out);
        copied = search.end();
    }
    luaL_addlstring(&out, text.data() + copied, text.size() - copied);
    luaL_pushresult(&out);
    lua_pushinteger(lua, count);
    return 2;
}

}  // namespace

void openBoundedPatterns(lua_State* lua, std::int64_t& stepsLeft)
{
    constexpr luaL_Reg kFunctions[] = {{"find", boundedFind},
                                       {"match", boundedMatch},
                                       {"gmatch", boundedGmatch},
                                       {"gsub", boundedGsub}};
    lua_getglobal(lua, "string");
    for (const luaL_Reg& function : kFunctions) {
        lua_pushlightuserdata(lua, &stepsLeft);
        lua_pushcclosure(lua, function.func, 1);
        lua_setfield(lua, -2, function.name);
    }
    lua_pop(lua, 1);
}

}  // namespace foreshard
