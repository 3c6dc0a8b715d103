#include "engine/server/pgwire/settings.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/words.h"

#include <array>
#include <sstream>
#include <utility>

namespace foreshard::pg {
namespace {

constexpr std::size_t kSettingsMax = 100;
constexpr std::size_t kSettingBytesMax = 1000;

struct KnownSetting {
    const char* name = "";
    const char* value = "";
    bool isReported = false;
    // Not null: the value never changes, and SET accepts only values that begin with these words.
    const char* accepted = nullptr;
};

constexpr auto kKnownSettings = std::to_array<KnownSetting>({
    {"application_name", "", true},
    {"TimeZone", "UTC", true},
    {"statement_timeout", "0"},
    {"extra_float_digits", "1"},
    {"search_path", "public, foreshard"},
    {"client_encoding", "UTF8", true},
    {"jit", "off"},
    {"DateStyle", "ISO, MDY", true, "iso"},
    {"IntervalStyle", "postgres", true, "postgres"},
    {"standard_conforming_strings", "on", true, "on true"},
    {"bytea_output", "hex", false, "hex"},
    {"default_transaction_isolation", "read committed"},
    {"transaction_isolation", "read committed"},
    {"default_transaction_read_only", "on", true, "on true off false default"},
    {"transaction_read_only", "on", false, "on true"},
    {"integer_datetimes", "on", true, ""},
    {"is_superuser", "off", true, ""},
    {"max_identifier_length", "63", false, ""},
    {"max_index_keys", "32", false, ""},
    {"server_encoding", "UTF8", true, ""},
    {"server_version", "15.0 (Foreshard)", true, ""},
    {"server_version_num", "150000", false, ""},
    {"session_authorization", "", true, ""},
    {"database", "foreshard", false, ""},
});

Status checkFixedSetting(const KnownSetting& setting, const std::string& value)
{
    std::istringstream accepted(setting.accepted);
    for (std::string word; accepted >> word;)
        if (lowerCase(value).starts_with(word)) return {};
    return Error{Errc::kUnsupported,
                 std::string(setting.name) + " cannot be '" + value + "': keep its default"};
}

const char* isolationName(bool repeats) { return repeats ? "repeatable read" : "read committed"; }

Result<bool> isRepeatable(const std::string& level)
{
    const std::string words = lowerCase(level);
    if (words.starts_with("read")) return false;
    if (words == isolationName(true)) return true;
    return Error{Errc::kUnsupported, "the isolation level '" + level + "' is not supported"}
        .withAdvice("use READ COMMITTED or REPEATABLE READ");
}

}  // namespace

Result<Settings> Settings::of(const Values& startup, bool mayWrite)
{
    Settings settings;
    for (const KnownSetting& known : kKnownSettings)
        settings.values_[lowerCase(known.name)] = known.value;
    settings.mayWrite_ = mayWrite;
    if (mayWrite) settings.values_["default_transaction_read_only"] = "off";
    for (const auto& [name, value] : startup) {
        if (name == "user" || name == "database")
            settings.values_[name == "user" ? "session_authorization" : name] = value;
        else
            FS_TRY_STATUS(settings.set(lowerCase(name), value));
    }
    // "-c name=value --name=value"
    std::istringstream options(startup.contains("options") ? startup.at("options") : "");
    for (std::string word; options >> word;) {
        if (word.starts_with('-')) word.erase(0, 2);
        if (const std::size_t at = word.find('='); at != std::string::npos)
            FS_TRY_STATUS(settings.set(lowerCase(word.substr(0, at)), word.substr(at + 1)));
    }
    settings.endTransaction();
    return settings;
}

Status Settings::set(const std::string& name, const std::string& value)
{
    if (mayWrite_ && name.ends_with("transaction_read_only") && values_.contains(name)) {
        values_[name] = sameName(value, "off") || sameName(value, "false") ? "off" : "on";
        return {};
    }
    for (const KnownSetting& known : kKnownSettings)
        if (known.accepted != nullptr && sameName(known.name, name))
            return checkFixedSetting(known, value);
    if (name.size() + value.size() > kSettingBytesMax || !isUtf8(name + value)
        || (values_.size() >= kSettingsMax && !values_.contains(name)))
        return Error{Errc::kBusy, "the settings are too many, too long or not UTF-8: remove some"};
    if (name == "consistency")
        return Error{
            Errc::kUnsupported,
            "consistency cannot be set here: it belongs to the job: set it in the job's SQL"};
    if (name == "client_encoding") {
        FS_TRY(encoding_, ClientEncoding::named(value));
        values_[name] = encoding_.name();
        return {};
    }
    if (name == "transaction_isolation" || name == "default_transaction_isolation") {
        FS_TRY(const bool repeats, isRepeatable(value));
        (name == "transaction_isolation" ? readsRepeatably_ : repeatsByDefault_) = repeats;
        values_[name] = isolationName(repeats);
        return {};
    }
    if (name == "timezone") {
        std::string zone = sameName(value, "UTC") || value == "Etc/UTC" ? "" : value;
        // JDBC sends POSIX names, whose offsets count westwards.
        if (zone.starts_with("GMT+") || zone.starts_with("GMT-"))
            zone = (zone[3] == '+' ? "UTC-" : "UTC+") + zone.substr(4);
        FS_TRY(zone_, TimeZone::named(zone).during("TimeZone"));
        zoneName_ = zone;
    } else if (name == "statement_timeout") {
        std::string span = value.ends_with("min") ? value.substr(0, value.size() - 2) : value;
        std::erase(span, ' ');
        if (span.find_first_not_of("0123456789") == std::string::npos) span += "ms";
        const auto ms = parseSpanMs(span);
        if (!ms || *ms < 0)
            return sql::withState(
                sql::SqlState::kInvalidParameter,
                Error{Errc::kInvalid, "statement_timeout is not a duration: write 500 or '5s'"});
        timeout_ = std::chrono::milliseconds(std::min<std::int64_t>(*ms, INT32_MAX));
    }
    values_[name] = value;
    return {};
}

void Settings::endTransaction()
{
    if (mayWrite_) values_["transaction_read_only"] = values_["default_transaction_read_only"];
    if (std::exchange(readsRepeatably_, repeatsByDefault_) != repeatsByDefault_)
        values_["transaction_isolation"] = isolationName(repeatsByDefault_);
}

Settings::Values Settings::reported() const
{
    Values all;
    for (const KnownSetting& known : kKnownSettings)
        if (known.isReported) all[known.name] = values_.at(lowerCase(known.name));
    return all;
}

}  // namespace foreshard::pg
