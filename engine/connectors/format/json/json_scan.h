#pragma once
// Reads one line of JSON and keeps what stands at the wanted paths; builds no tree. It is as strict
// about the structure as it must be, and lenient about what nobody asked for: a number out of
// range, NaN and Infinity, a lone surrogate, bytes that are no UTF-8. Most lines are one object of
// plain members without escapes: those are read in one short pass, and copied nowhere. Pure.
#include "engine/common/base/bytes.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

// How the fields of a SQL table are read.
struct JsonRules {
    // Names match in any ASCII letter case, but the exact spelling has priority. JsonColumns also
    // reads booleans, objects and arrays.
    bool table = false;
    std::vector<bool> verbatim = {};  // by path: a string keeps its quotes and escapes

    bool isVerbatim(std::size_t path) const { return path < verbatim.size() && verbatim[path]; }
    static char folded(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c; }
};

class JsonScan {
public:
    enum class Found : std::uint8_t {
        kNothing,
        kNull,
        kText,
        kNumber,
        kOther  // true, false, NaN; an object or an array, as JSON text
    };
    struct Captured {
        Found found = Found::kNothing;
        bool twice = false;
        bool decoded = false;  // `text` lies here until the next line; else it is part of the line
        BytesView text;        // of a number: its literal. Means nothing with kNothing and kNull
        std::string storage;
        bool exactName = false;
        bool isPlain() const { return found == Found::kText || found == Found::kNumber; }
    };

    // Dotted, with [0] for the first item of an array; an empty one is not looked for.
    explicit JsonScan(std::vector<std::string> paths, JsonRules rules = {});

    // False: the line is no JSON object, or what was asked for is text that cannot be read.
    bool read(BytesView line);
    const Captured& at(std::size_t path) const { return captured_[path]; }

private:
    struct Level {
        bool array = false;
        std::size_t pathLength = 0;
        std::size_t begin = 0;  // of its text
        std::size_t items = 0;
    };
    enum class Expect : std::uint8_t {
        kFirst,  // a member or item, or the end
        kMember,
        kItem,
        kNext  // a comma, or the end
    };

    // Whether the member `name` supplies this path. An exact name replaces an inexact one.
    bool claims(std::size_t path, BytesView name);
    void reset();
    bool readPlain();
    bool readPlainString(BytesView& text);
    void skipBlanks();
    bool accept(char c);
    void open(bool array);
    void close();
    bool step();
    bool readMember();
    bool readValue();
    // kNothing: it is none.
    Found readLiteral(BytesView& word);
    bool readString(BytesView& body, bool& escaped);
    bool capture(Found found, BytesView text, bool escaped = false);

    std::vector<std::string> paths_;
    JsonRules rules_;
    std::vector<Captured> captured_;
    BytesView text_;
    std::size_t at_ = 0;
    Expect expect_ = Expect::kFirst;
    std::string path_;           // of the member being read
    std::vector<Level> levels_;  // open objects and arrays
    std::size_t arrays_ = 0;     // how many of levels_ are arrays that nobody looks into
    bool indexed_ = false;       // some path leads into an array
    std::uint32_t misses_ = 0;   // lines in a row that were not plain
};

}  // namespace foreshard
