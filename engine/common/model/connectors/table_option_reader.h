#pragma once
// TableOptionReader hands the options of CREATE TABLE to a connector by name. An option that nobody
// asks for is unknown. Errors are collected until finish(), and never contain a password. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/registry.h"

#include <map>

namespace foreshard {

class TableOptionReader {
public:
    using Names = std::vector<std::string>;
    // Returns the name that was probably meant, or an empty string.
    using Suggest = std::string (*)(std::string_view given, const Names& known);

    TableOptionReader(const std::map<std::string, std::string>& options, ConnectorRole role,
                      std::string tableName, Suggest suggest);

    const std::string& tableName() const { return tableName_; }

    // The option `uri`, or else the address that the table's connector builds.
    std::string address();

    // In `name`, - and _ are equivalent.
    std::string take(const std::string& name, const std::string& fallback = {});
    std::string need(const std::string& name);
    std::string choose(const std::string& name, const Names& choices, const std::string& fallback);
    bool isTrue(const std::string& name, const char* fallback = "false");

    // These append options to `uri` as parameters.
    void moveTo(std::string& uri, const Names& names);
    void moveLoginTo(std::string& uri);
    void movePropertiesTo(std::string& uri);
    // Keeps address() from appending one of the connector's options. By default, it appends each
    // one that uriOfTable() has not asked for.
    void skip(const std::string& name);

    Status finish();

private:
    std::string adviceOn(const std::string& given, const Names& known) const;
    void fail(const std::string& message);

    ConnectorRole role_;
    std::string tableName_;
    Suggest suggest_;
    ConnectorLogin login_;
    std::map<std::string, std::string> left_;
    Names known_;
    Names skipped_;
    std::string missing_;
    Status status_;
};

// Percent-encodes the value of a table option.
std::string encodedOption(const std::string& value);
// Appends NAME=VALUE, unless the value is empty.
void appendOption(std::string& uri, const std::string& name, const std::string& value);

}  // namespace foreshard
