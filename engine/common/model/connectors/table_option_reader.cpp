#include "engine/common/model/connectors/table_option_reader.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/password_text.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cctype>

namespace foreshard {
namespace {

// Also translates Flink's names.
std::string canonicalOption(std::string name)
{
    static const std::map<std::string, std::string> kAliases = {
        {"properties.bootstrap.servers", "brokers"},
        {"properties.group.id", "group"},
        {"scan.startup.mode", "start"},
        {"value.format", "format"},
        {"csv.field-delimiter", "delimiter"},
        {"table-name", "table"},
        {"username", "user"}};
    if (kAliases.contains(name)) return kAliases.at(name);
    if (name.find('.') == std::string::npos) std::ranges::replace(name, '-', '_');
    return name;
}

std::string connectorRoleName(ConnectorRole role)
{
    return role == ConnectorRole::kSource ? "source" : "sink";
}

}  // namespace

TableOptionReader::TableOptionReader(const std::map<std::string, std::string>& options,
                                     ConnectorRole role, std::string tableName, Suggest suggest)
    : role_(role), tableName_(std::move(tableName)), suggest_(suggest)
{
    for (const auto& [name, value] : options)
        if (!left_.emplace(canonicalOption(name), value).second)
            fail("the option '" + canonicalOption(name) + "' is given twice: remove one");
}

std::string TableOptionReader::address()
{
    std::string uri = take("uri");
    if (!uri.empty()) return uri;
    const Connector* connector =
        connectorNamed(choose("connector", sqlConnectorNames(role_), "file"));
    if (!status_.ok()) return {};
    login_ = connector->login;
    const ConnectorSide& side = *sideOf(*connector, role_);
    uri = side.uriOfTable(*this);
    for (const ConnectorOption& option : side.options)
        if (std::ranges::count(skipped_, option.name) == 0) moveTo(uri, {option.name});
    return uri;
}

std::string TableOptionReader::take(const std::string& name, const std::string& fallback)
{
    const std::string canonical = canonicalOption(name);
    if (std::ranges::count(known_, canonical) == 0) known_.push_back(canonical);
    const auto found = left_.extract(canonical);
    return found ? found.mapped() : fallback;
}

std::string TableOptionReader::need(const std::string& name)
{
    std::string value = take(name);
    if (value.empty() && missing_.empty()) missing_ = name;
    return value;
}

std::string TableOptionReader::choose(const std::string& name, const Names& choices,
                                      const std::string& fallback)
{
    std::string value = take(name, fallback);
    if (value.empty())
        fail("the option '" + canonicalOption(name) + "' is missing: " + adviceOn("", choices));
    else if (std::ranges::count(choices, value) == 0)
        fail(canonicalOption(name) + " '" + (mayContainPassword(value) ? "***" : printable(value))
             + "' is not supported for this " + connectorRoleName(role_) + ": "
             + adviceOn(value, choices));
    return value;
}

bool TableOptionReader::isTrue(const std::string& name, const char* fallback)
{
    return choose(name, {"true", "false"}, fallback) == "true";
}

void TableOptionReader::moveTo(std::string& uri, const Names& names)
{
    for (const std::string& name : names)
        appendOption(uri, name, take(name));
}

void TableOptionReader::moveLoginTo(std::string& uri)
{
    appendOption(uri, login_.user, take("user"));
    appendOption(uri, login_.password, take("password"));
}

void TableOptionReader::movePropertiesTo(std::string& uri)
{
    constexpr BytesView kPrefix = "properties.";
    std::erase_if(left_, [&](const auto& option) {
        if (!option.first.starts_with(kPrefix)) return false;
        appendOption(uri, option.first.substr(kPrefix.size()), option.second);
        return true;
    });
    known_.emplace_back("properties.NAME");
}

void TableOptionReader::skip(const std::string& name) { skipped_.push_back(name); }

// A misspelled option explains a missing one, so it is reported first.
Status TableOptionReader::finish()
{
    for (const auto& [name, value] : left_)
        fail("this " + connectorRoleName(role_) + " has no option '" + printable(name)
             + "': " + adviceOn(name, known_));
    if (!missing_.empty())
        fail("the option '" + missing_ + "' is missing: add " + missing_ + " = '...' to WITH");
    return status_;
}

std::string TableOptionReader::adviceOn(const std::string& given, const Names& known) const
{
    if (const std::string nearest = suggest_(given, known); !nearest.empty())
        return "did you mean '" + nearest + "'?";
    std::string list;
    for (const std::string& name : known)
        list.append(list.empty() ? "use one of " : ", ").append(name);
    return list;
}

void TableOptionReader::fail(const std::string& message)
{
    if (status_.ok()) status_ = Error{Errc::kInvalid, message};
}

std::string encodedOption(const std::string& value)
{
    std::string encoded;
    for (const char& c : value) {
        const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0
                           || BytesView("-_.,:").find(c) != BytesView::npos;
        encoded += plain ? std::string(1, c) : '%' + toHex(BytesView(&c, 1));
    }
    return encoded;
}

void appendOption(std::string& uri, const std::string& name, const std::string& value)
{
    if (value.empty()) return;
    uri += (uri.find('?') == std::string::npos ? '?' : '&') + name + '=' + encodedOption(value);
}

}  // namespace foreshard
