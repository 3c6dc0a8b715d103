// A script as UserCode. What it may see and do is decided in lua_sandbox.lua; here are its limits,
// and the way of values in and out.
#include "engine/common/model/plain_text.h"
#include "engine/query/operator/lua_patterns.h"
#include "engine/query/operator/script_function.h"
#include "engine/query/operator/user_code.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <limits>
#include <lua.hpp>
#include <stdexcept>

namespace foreshard {

extern const std::string_view kLuaSandbox;

namespace {

// Of one record, and of loading.
constexpr int kStepsMax = 10'000'000;
constexpr std::size_t kAllocatedMax = 64U << 20U;
constexpr std::size_t kLeftOverMax = 1U << 20U;
constexpr char kTooManySteps[] = "the script exceeded 10 million steps: check for an infinite loop";
constexpr char kTooMuchMemory[] =
    "the script exceeded 64 MiB of memory: create fewer or smaller strings and tables";
constexpr std::size_t kMessageBytesMax = 500;

ForeshardText textAt(lua_State* lua, int index)
{
    ForeshardText text{};
    text.data = lua_tolstring(lua, index, &text.size);
    return text;
}

// REQUIRES: it is a string.
Bytes bytesAt(lua_State* lua, int index)
{
    const ForeshardText text = textAt(lua, index);
    return {text.data, text.size};
}

std::vector<std::string> namesAt(lua_State* lua, int index)
{
    std::vector<std::string> names(lua_objlen(lua, index));
    for (int i = 0; std::string & name : names) {
        lua_rawgeti(lua, index, ++i);
        name = bytesAt(lua, -1);
        lua_pop(lua, 1);
    }
    return names;
}

// One Lua state with the script in it, for one thread at a time. Of no use after a failure.
class Interpreter {
public:
    // Borrows the plan.
    explicit Interpreter(const OperatorPlan& plan);
    ~Interpreter();
    Interpreter(const Interpreter&) = delete;
    Interpreter& operator=(const Interpreter&) = delete;

    Status load();
    const UserShape& shape() const { return shape_; }
    // Fails when the script is seen to keep state on a made-up record. Uses the interpreter up.
    Status tryOut();
    // The new texts of the state live until the next call.
    Status apply(const ForeshardCall& call);

private:
    // Where the sandbox's answers stand on the stack; the first two stay.
    enum Place : std::uint8_t {
        kCall = 1,
        kTry,
        kColumns,
        kInitials,
        kNumbers,
        kTexts
    };

    static Interpreter& of(lua_State* lua);
    static void* allocate(void* context, void* block, std::size_t had, std::size_t wanted);
    static void stop(lua_State* lua, lua_Debug*);
    // Called by Lua, whose errors pass through them: they own nothing.
    static int onLoad(lua_State* lua);
    static int onRecord(lua_State* lua);
    static int onEmit(lua_State* lua);
    static int onFetch(lua_State* lua);
    void takeCells(ForeshardValue* values) const;
    // Calls the function on top of the stack within the limits.
    Status run();

    const OperatorPlan& plan_;
    lua_State* lua_;
    lua_Alloc allocator_ = nullptr;
    void* arena_ = nullptr;
    std::size_t allocated_ = 0;  // by this call; what is freed depends on earlier ones
    bool starved_ = false;       // the machine had no memory
    std::int64_t patternStepsLeft_ = 0;
    const ForeshardCall* call_ = nullptr;
    UserShape shape_;
};

Interpreter::Interpreter(const OperatorPlan& plan) : plan_(plan), lua_(luaL_newstate())
{
    if (lua_ == nullptr) throw std::bad_alloc();
    allocator_ = lua_getallocf(lua_, &arena_);
    lua_setallocf(lua_, allocate, this);
}

Interpreter::~Interpreter()
{
    // LuaJIT gives its arena back only when it finds its own allocator.
    lua_setallocf(lua_, allocator_, arena_);
    lua_sethook(lua_, nullptr, 0, 0);
    lua_close(lua_);
}

Interpreter& Interpreter::of(lua_State* lua)
{
    void* self = nullptr;
    lua_getallocf(lua, &self);
    return *static_cast<Interpreter*>(self);
}

void* Interpreter::allocate(void* context, void* block, std::size_t had, std::size_t wanted)
{
    Interpreter& self = *static_cast<Interpreter*>(context);
    if (wanted > had) {
        self.allocated_ += wanted - had;
        // The next instruction is a safer place to stop than the middle of this one.
        if (self.allocated_ > kAllocatedMax) lua_sethook(self.lua_, stop, LUA_MASKCOUNT, 1);
        if (self.allocated_ > 3 * kAllocatedMax) return nullptr;
    }
    void* const given = self.allocator_(self.arena_, block, had, wanted);
    self.starved_ = self.starved_ || (given == nullptr && wanted > 0);
    return given;
}

void Interpreter::stop(lua_State* lua, lua_Debug*)
{
    lua_pushstring(lua, kTooManySteps);
    lua_error(lua);
}

Status Interpreter::run()
{
    allocated_ = 0;
    patternStepsLeft_ = kPatternStepsMax;
    lua_sethook(lua_, stop, LUA_MASKCOUNT, kStepsMax);
    const int outcome = lua_pcall(lua_, 0, LUA_MULTRET, 0);
    if (allocated_ > kAllocatedMax) return Error{Errc::kInvalid, kTooMuchMemory};
    if (outcome == 0) return {};
    if (starved_) throw std::bad_alloc();
    // LuaJIT refuses gigabytes without asking for them.
    if (outcome == LUA_ERRMEM) return Error{Errc::kInvalid, kTooMuchMemory};
    if (lua_type(lua_, -1) != LUA_TSTRING)
        return Error{Errc::kInvalid,
                     "the script failed without a message: pass a string to error()"};
    return Error{Errc::kInvalid, printable(bytesAt(lua_, -1).substr(0, kMessageBytesMax))};
}

int Interpreter::onLoad(lua_State* lua)
{
    const OperatorPlan& plan = of(lua).plan_;
    luaL_openlibs(lua);
    openBoundedPatterns(lua, of(lua).patternStepsLeft_);
    // Compiled code does not count its steps.
    luaJIT_setmode(lua, 0, LUAJIT_MODE_ENGINE | LUAJIT_MODE_OFF);
    if (luaL_loadbuffer(lua, kLuaSandbox.data(), kLuaSandbox.size(), "=engine") != 0)
        return lua_error(lua);
    for (const std::string* text : {&plan.code, &plan.file, &plan.config})
        lua_pushlstring(lua, text->data(), text->size());
    lua_pushcfunction(lua, onEmit);
    lua_pushcfunction(lua, onFetch);
    lua_call(lua, 5, kTexts);
    lua_pushvalue(lua, kCall);
    lua_pushcclosure(lua, onRecord, 1);
    lua_replace(lua, kCall);
    return kTexts;
}

Status Interpreter::load()
{
    lua_pushcfunction(lua_, onLoad);
    FS_TRY_STATUS(run());
    for (int i = 0; const std::string& name : namesAt(lua_, kColumns)) {
        lua_rawgeti(lua_, kInitials, ++i);
        if (lua_type(lua_, -1) == LUA_TSTRING)
            shape_.columns.push_back({name, true, 0, bytesAt(lua_, -1)});
        else
            shape_.columns.push_back({name, false, lua_tonumber(lua_, -1)});
        lua_pop(lua_, 1);
    }
    shape_.numbers = namesAt(lua_, kNumbers);
    shape_.texts = namesAt(lua_, kTexts);
    return shape_.check();
}

Status Interpreter::tryOut()
{
    ForeshardCall madeUp{};
    madeUp.key = madeUp.line = {"1", 1};
    call_ = &madeUp;
    lua_pushvalue(lua_, kTry);
    const bool keepsState = run().ok() && lua_type(lua_, -1) == LUA_TSTRING;
    call_ = nullptr;
    if (keepsState) return Error{Errc::kInvalid, printable(bytesAt(lua_, -1))};
    return {};
}

Status Interpreter::apply(const ForeshardCall& call)
{
    call_ = &call;
    lua_settop(lua_, kTry);
    // A string that is still there costs nothing: what a record may do would depend on the last.
    if (allocated_ > kLeftOverMax) lua_gc(lua_, LUA_GCCOLLECT, 0);
    lua_pushvalue(lua_, kCall);
    return run();
}

int Interpreter::onRecord(lua_State* lua)
{
    const Interpreter& self = of(lua);
    const UserShape& shape = self.shape_;
    const ForeshardCall& call = *self.call_;
    const auto columns = static_cast<int>(shape.columns.size());
    const int arguments = columns + static_cast<int>(shape.numbers.size() + shape.texts.size());
    if (arguments >= LUA_MINSTACK) luaL_checkstack(lua, arguments + 1, "columns and fields");
    lua_pushvalue(lua, lua_upvalueindex(1));
    for (std::size_t i = 0; i < shape.columns.size(); ++i) {
        if (shape.columns[i].isText)
            lua_pushlstring(lua, call.state[i].text.data, call.state[i].text.size);
        else
            lua_pushnumber(lua, call.state[i].number);
    }
    for (const double number : std::span(call.numbers, shape.numbers.size()))
        std::isnan(number) ? lua_pushnil(lua) : lua_pushnumber(lua, number);
    for (const ForeshardText& text : std::span(call.texts, shape.texts.size()))
        text.data == nullptr ? lua_pushnil(lua) : lua_pushlstring(lua, text.data, text.size);
    lua_call(lua, arguments, columns);
    self.takeCells(call.state);
    return columns;
}

void Interpreter::takeCells(ForeshardValue* values) const
{
    for (int index = 0; const UserShape::Column& column : shape_.columns) {
        ForeshardValue& value = values[index++];
        const int type = lua_type(lua_, index);
        const int wanted = column.isText ? LUA_TSTRING : LUA_TNUMBER;
        if (type == LUA_TNIL)
            value = {std::numeric_limits<double>::quiet_NaN(), {}};
        else if (type != wanted)
            luaL_error(lua_, "column %s is a %s, and was given a %s: convert it",
                       column.name.c_str(), lua_typename(lua_, wanted), lua_typename(lua_, type));
        else if (column.isText)
            value.text = textAt(lua_, index);
        else
            value.number = lua_tonumber(lua_, index);
    }
}

int Interpreter::onEmit(lua_State* lua)
{
    const Interpreter& self = of(lua);
    std::array<ForeshardValue, FORESHARD_COLUMNS_MAX> row;
    self.takeCells(row.data());
    self.call_->out(self.call_, row.data());
    return 0;
}

// By the numbers of PARTS in the sandbox. Most scripts want none, and a string costs a lookup.
int Interpreter::onFetch(lua_State* lua)
{
    const ForeshardCall& call = *of(lua).call_;
    const lua_Integer part = lua_tointeger(lua, 1);
    if (part == 0) lua_pushlstring(lua, call.key.data, call.key.size);
    if (part == 1) lua_pushlstring(lua, call.line.data, call.line.size);
    if (part == 2) lua_pushnumber(lua, static_cast<double>(call.time_ms));
    if (part == 3) lua_pushnumber(lua, static_cast<double>(call.offset));
    return 1;
}

// Interpreters are all alike and remember nothing, so a call takes any that is free.
class LuaCode final : public UserCode {
public:
    LuaCode(OperatorPlan plan, UserShape shape) : plan_(std::move(plan)), shape_(std::move(shape))
    {
    }

    const UserShape& shape() const override { return shape_; }
    void apply(UserCall& call) const override;
    // `commit` runs while the new texts of the state are alive.
    template <class Commit>
    Status run(const ForeshardCall& call, Commit commit) const;

private:
    static constexpr std::size_t kSeats = 509;  // a prime above the threads of a process
    struct alignas(64) Seat {
        std::atomic_flag taken;
        std::unique_ptr<Interpreter> interpreter;
    };
    struct Leave {
        void operator()(Seat* seat) const { seat->taken.clear(std::memory_order_release); }
    };

    std::unique_ptr<Seat, Leave> takeSeat() const
    {
        // Its stack tells a thread from the others: it comes back to the seat that is in its cache.
        for (auto i = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)) >> 20U;; ++i) {
            Seat& seat = seats_[i % kSeats];
            if (!seat.taken.test_and_set(std::memory_order_acquire)) return {&seat, Leave{}};
        }
    }

    mutable std::array<Seat, kSeats> seats_;
    OperatorPlan plan_;
    UserShape shape_;
};

template <class Commit>
Status LuaCode::run(const ForeshardCall& call, Commit commit) const
{
    const auto seat = takeSeat();
    std::unique_ptr<Interpreter> interpreter = std::move(seat->interpreter);
    if (interpreter == nullptr) {
        interpreter = std::make_unique<Interpreter>(plan_);
        FS_TRY_STATUS(interpreter->load());
    }
    FS_TRY_STATUS(interpreter->apply(call));
    commit();
    seat->interpreter = std::move(interpreter);
    return {};
}

void LuaCode::apply(UserCall& call) const
{
    const Status status = run(call.view(), [&call] { call.commit(); });
    if (!status.ok()) throw std::runtime_error(status.error().message);
}

// A script whose fields are the arguments, and whose two columns say whether there is a result,
// and what it is.
std::string scriptOfFunction(const std::string& code,
                             const std::vector<ScriptFunction::Kind>& parameters, bool givesText)
{
    using enum ScriptFunction::Kind;
    std::string numbers;
    std::string texts;
    std::string arguments;
    for (std::size_t i = 0; i < parameters.size(); ++i) {
        const std::string name = 'a' + std::to_string(i);
        (parameters[i] == kText ? texts : numbers) += '"' + name + "\",";
        arguments.append(i == 0 ? "r." : ", r.").append(name);
        if (parameters[i] == kBoolean) arguments.append(" and r.").append(name).append(" ~= 0");
    }
    return "local f = " + code + " numbers = {" + numbers + "} texts = {" + texts + "} "
           + "columns = {{known = 0}, {result = " + (givesText ? "''" : "0") + "}} "
           + "function apply(s, r) local v = f(" + arguments + ") if v == nil then return end "
           + (givesText ? "if type(v) ~= 'table' then v = tostring(v) end "
                        : "if type(v) == 'boolean' then v = v and 1 or 0 end ")
           + "s.known, s.result = 1, v end";
}

class LuaFunction final : public ScriptFunction {
public:
    LuaFunction(OperatorPlan plan, UserShape shape, std::vector<Kind> parameters)
        : code_(std::move(plan), std::move(shape)), parameters_(std::move(parameters))
    {
    }

    Result<Value> call(std::span<const Value> arguments) const override
    {
        std::array<double, FORESHARD_FIELDS_MAX> numbers;
        std::array<ForeshardText, FORESHARD_FIELDS_MAX> texts;
        for (std::size_t i = 0, number = 0, text = 0; i < parameters_.size(); ++i) {
            const auto* const bytes = std::get_if<Bytes>(&arguments[i]);
            const auto* const value = std::get_if<double>(&arguments[i]);
            if (parameters_[i] == Kind::kText)
                texts.at(text++) = bytes == nullptr ? ForeshardText{}
                                                    : ForeshardText{bytes->data(), bytes->size()};
            else
                numbers.at(number++) = value == nullptr ? std::nan("") : *value;
        }
        std::array<ForeshardValue, 2> columns{{{0, {}}, {0, {"", 0}}}};
        ForeshardCall view{};
        view.state = columns.data();
        view.numbers = numbers.data();
        view.texts = texts.data();
        Value result;
        FS_TRY_STATUS(code_.run(view, [&] {
            if (columns[0].number == 0) return;
            const auto& [number, text] = columns[1];
            result = code_.shape().columns[1].isText ? Value(Bytes(text.data, text.size)) : number;
        }));
        return result;
    }

private:
    LuaCode code_;
    std::vector<Kind> parameters_;
};

}  // namespace

Result<std::shared_ptr<const ScriptFunction>> ScriptFunction::load(
    const std::string& name, const std::string& code, const std::vector<Kind>& parameters,
    Kind result)
{
    OperatorPlan plan;
    plan.file = name;
    plan.code = scriptOfFunction(code, parameters, result == Kind::kText);
    Interpreter first(plan);
    FS_TRY_STATUS(first.load());
    FS_TRY_STATUS(first.tryOut());
    // Code with an unbalanced `end` can replace the script around it.
    const UserShape& shape = first.shape();
    const auto texts = static_cast<std::size_t>(std::ranges::count(parameters, Kind::kText));
    if (shape.columns.size() != 2 || shape.columns[0].isText
        || shape.columns[1].isText != (result == Kind::kText) || shape.texts.size() != texts
        || shape.numbers.size() != parameters.size() - texts)
        return Error{Errc::kInvalid, "the code is not the body of one function: check each `end`"};
    return {std::make_shared<LuaFunction>(plan, shape, parameters)};
}

Result<std::unique_ptr<UserCode>> loadScript(const OperatorPlan& plan)
{
    Interpreter first(plan);
    FS_TRY_STATUS(first.load());
    FS_TRY_STATUS(first.tryOut());
    return {std::make_unique<LuaCode>(plan, first.shape())};
}

}  // namespace foreshard
