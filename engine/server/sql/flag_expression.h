#pragma once
// Translates the fields and expressions of flags into SQL. Fields have no declared type: each is
// text, and is cast where it is used as a number. Pure.
#include <map>
#include <string>
#include <vector>

namespace foreshard {

class FlagExpressions {
public:
    explicit FlagExpressions(const std::string& timeField);

    // From here on, `path` and the fields below it refer to an element. Returns the JOIN clause.
    std::string unnest(const std::string& path);
    void define(const std::string& name, const std::string& text)
    {
        lets_[name] = expression(text);
    }
    std::string field(const std::string& path) { return access(path, false); }
    std::string expression(const std::string& text);
    // The type of each source column that was used.
    const std::map<std::string, std::string>& columns() const { return columns_; }

private:
    std::string access(const std::string& path, bool asJson);

    std::map<std::string, std::string> columns_;
    std::map<std::string, std::string> lets_;
    std::vector<std::string> arrays_;
};

}  // namespace foreshard
