#include "engine/connectors/expression/expression.h"

#include "engine/connectors/expression/field_number.h"
#include "engine/common/model/plain_text.h"

#include <new>
#include <sqlite3.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kTextBytesMax = 16 << 20;

int authorize(void*, int action, const char*, const char* function, const char*, const char*)
{
    const bool allowed =
        action == SQLITE_SELECT
        || (action == SQLITE_FUNCTION
            && (isAllowedFunction(function) || BytesView(function) == kZonelessFunction));
    return allowed ? SQLITE_OK : SQLITE_DENY;
}

void zoneless(sqlite3_context* context, int /*count*/, sqlite3_value** arguments)
{
    const auto* const text = reinterpret_cast<const char*>(sqlite3_value_text(arguments[0]));
    if (sqlite3_stricmp(text, "localtime") != 0 && sqlite3_stricmp(text, "utc") != 0)
        sqlite3_result_value(context, arguments[0]);
}

// False: it is none for that use. Nor is a long id, unless it is reckoned with.
bool bindNumber(sqlite3_stmt* statement, int index, BytesView text, FieldUse use)
{
    const SqlValue number = fieldNumber(text, use);
    if (number.isInteger())
        return sqlite3_bind_int64(statement, index, number.integer()) == SQLITE_OK;
    return number.isReal() && sqlite3_bind_double(statement, index, number.real()) == SQLITE_OK;
}

// A system for SQLite whose clock fails: a field that says "now" is no time.
const char* systemWithoutClock()
{
    static const std::unique_ptr<sqlite3_vfs> kSystem = [] {
        auto system = std::make_unique<sqlite3_vfs>(*sqlite3_vfs_find(nullptr));
        system->zName = "no-clock";
        system->xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64*) { return SQLITE_ERROR; };
        sqlite3_vfs_register(system.get(), 0);
        return system;
    }();
    return kSystem->zName;
}

}  // namespace

std::string realText(double number)
{
    const std::string text = plainDecimal(number);
    return text.find_first_of(".en") == std::string::npos ? text + ".0" : text;
}

struct Expression::Prepared {
    std::unique_ptr<sqlite3, int (*)(sqlite3*)> database{nullptr, sqlite3_close};
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> statement{nullptr, sqlite3_finalize};
    std::string number;  // the answer
};

Expression::Expression(Statement statement)
    : statement_(std::move(statement)), prepared_(std::make_unique<Prepared>())
{
}

Expression::Expression(const Expression& other) : Expression(other.statement_)
{
    if (!prepare().ok()) throw std::bad_alloc();  // it was prepared once
}

Expression::Expression(Expression&&) noexcept = default;
Expression& Expression::operator=(Expression&&) noexcept = default;
Expression::~Expression() = default;

Result<Expression> Expression::compile(const std::string& text)
{
    FS_TRY(Statement statement, statementOf(text));
    Expression expression(std::move(statement));
    FS_TRY_STATUS(expression.prepare());
    return expression;
}

Status Expression::prepare()
{
    sqlite3* database = nullptr;
    const int opened = sqlite3_open_v2(
        ":memory:", &database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, systemWithoutClock());
    prepared_->database.reset(database);
    if (opened != SQLITE_OK) throw std::bad_alloc();
    sqlite3_limit(database, SQLITE_LIMIT_LENGTH, kTextBytesMax);
    sqlite3_limit(database, SQLITE_LIMIT_LIKE_PATTERN_LENGTH, kPatternBytesMax);
    sqlite3_create_function(database, kZonelessFunction, 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC,
                            nullptr, zoneless, nullptr, nullptr);
    sqlite3_set_authorizer(database, authorize, nullptr);
    sqlite3_stmt* statement = nullptr;
    const int code = sqlite3_prepare_v2(database, statement_.sql.c_str(), -1, &statement, nullptr);
    prepared_->statement.reset(statement);
    if (code == SQLITE_OK) return {};
    std::string why = printable(sqlite3_errmsg(database));
    if (why.starts_with("near \"?\"")) why = "a field name appears where an operator is expected";
    if (why.starts_with("near \")\"")) why = "the expression is incomplete";
    return Error{Errc::kInvalid,
                 why + ": write it as in SQL, such as total > 100 AND country = 'DE'"};
}

RejectReason Expression::evaluate(std::span<const FieldText> row,
                                  std::span<const std::size_t> places, bool dashIsZero,
                                  std::span<const FieldText> numbers)
{
    sqlite3_stmt* const statement = prepared_->statement.get();
    sqlite3_reset(statement);
    bool mayBeNull = statement_.meansNull;
    int index = 0;
    int former = SQLITE_NULL;
    for (const auto& [field, use, likeFormer, marker, castToNumber] : statement_.parameters) {
        const FieldText text = row[places[field]];
        ++index;
        if (!text) {
            mayBeNull = true;
            former = SQLITE_NULL;
            sqlite3_bind_null(statement, index);
            continue;
        }
        BytesView number = numbers.empty() ? *text : *numbers[places[field]];
        if (dashIsZero && use == FieldUse::kNumber && number == "-") number = "0";
        const bool marked = !marker.empty() && text == marker;
        // SQLite would stop reading 19,90 at its comma.
        const bool converts = castToNumber && use == FieldUse::kAny && !numbers.empty();
        const int type = !marked
                                 && bindNumber(statement, index, number,
                                               converts ? FieldUse::kNumberOrText : use)
                             ? SQLITE_FLOAT
                             : SQLITE_TEXT;
        const bool unlike = likeFormer && former != SQLITE_NULL && former != type;
        former = type;
        if (unlike || (type == SQLITE_TEXT && use == FieldUse::kNumber && !marked))
            return RejectReason::kMixedTypes;
        if (type != SQLITE_TEXT) continue;
        // No destructor: the text stays where it is.
        if (sqlite3_bind_text(statement, index, text->empty() ? "" : text->data(),
                              static_cast<int>(text->size()), nullptr)
            != SQLITE_OK)
            return RejectReason::kExpressionFailed;
    }
    const int code = sqlite3_step(statement);
    if (code == SQLITE_NOMEM) throw std::bad_alloc();  // the machine's trouble, not the record's
    if (code != SQLITE_ROW) return RejectReason::kExpressionFailed;
    const bool none = !mayBeNull && sqlite3_column_type(statement, 0) == SQLITE_NULL;
    return none ? RejectReason::kNoValue : RejectReason::kNone;
}

bool Expression::holds()
{
    sqlite3_stmt* const statement = prepared_->statement.get();
    return (sqlite3_column_type(statement, 0) == SQLITE_TEXT && text() == "true")
           || sqlite3_column_double(statement, 0) != 0;
}

bool Expression::isNumber() const
{
    const int type = sqlite3_column_type(prepared_->statement.get(), 0);
    return type == SQLITE_INTEGER || type == SQLITE_FLOAT;
}

FieldText Expression::text()
{
    sqlite3_stmt* const statement = prepared_->statement.get();
    const int type = sqlite3_column_type(statement, 0);
    std::string& number = prepared_->number;
    if (type == SQLITE_NULL) return std::nullopt;
    if (type == SQLITE_INTEGER) return number = std::to_string(sqlite3_column_int64(statement, 0));
    if (type == SQLITE_FLOAT) return number = realText(sqlite3_column_double(statement, 0));
    const auto* const bytes = reinterpret_cast<const char*>(sqlite3_column_text(statement, 0));
    return BytesView(bytes, static_cast<std::size_t>(sqlite3_column_bytes(statement, 0)));
}

}  // namespace foreshard
