#include "engine/connectors/format/json/json_scan.h"

#include "engine/connectors/format/field_values.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint32_t kMissesMax = 64;  // then no line of this source is tried as a plain one

bool isDigit(char c) { return c >= '0' && c <= '9'; }

std::size_t digits(BytesView text)
{
    std::size_t count = 0;
    while (count < text.size() && isDigit(text[count]))
        ++count;
    return count;
}

bool isNumber(BytesView text)
{
    if (text.starts_with('-')) text.remove_prefix(1);
    std::size_t count = digits(text);
    if (count == 0 || (count > 1 && text.front() == '0')) return false;
    text.remove_prefix(count);
    if (text.starts_with('.')) {
        count = digits(text.substr(1));
        if (count == 0) return false;
        text.remove_prefix(count + 1);
    }
    if (text.empty()) return true;
    if (text.front() != 'e' && text.front() != 'E') return false;
    text.remove_prefix(1);
    if (text.starts_with('+') || text.starts_with('-')) text.remove_prefix(1);
    return !text.empty() && digits(text) == text.size();
}

bool endsLiteral(char c)
{
    return c == ',' || c == '}' || c == ']' || c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

// The four hex digits at the start of `text`; -1: there are none.
int hexNumber(BytesView text)
{
    if (text.size() < 4) return -1;
    int number = 0;
    for (const char c : text.substr(0, 4)) {
        const int low = c | 0x20;
        if (!isDigit(c) && (low < 'a' || low > 'f')) return -1;
        number = number * 16 + (isDigit(c) ? c - '0' : low - 'a' + 10);
    }
    return number;
}

// A lone surrogate gives three bytes that are no UTF-8, so a later check of the text finds it.
void appendUtf8(std::string& out, unsigned code)
{
    const auto put = [&out](unsigned byte) { out += static_cast<char>(byte); };
    if (code < 0x80U) return put(code);
    if (code < 0x800U) {
        put(0xC0U | (code >> 6U));
        return put(0x80U | (code & 0x3FU));
    }
    if (code < 0x10000U) {
        put(0xE0U | (code >> 12U));
    } else {
        put(0xF0U | (code >> 18U));
        put(0x80U | ((code >> 12U) & 0x3FU));
    }
    put(0x80U | ((code >> 6U) & 0x3FU));
    put(0x80U | (code & 0x3FU));
}

// Decodes the escape at the start of `rest` (behind the backslash); false: JSON has no such escape.
bool appendEscape(std::string& out, BytesView& rest)
{
    constexpr BytesView kNames = "\"\\/bfnrt";
    constexpr BytesView kBytes = "\"\\/\b\f\n\r\t";
    if (rest.empty()) return false;
    if (const std::size_t i = kNames.find(rest.front()); i != BytesView::npos) {
        out += kBytes[i];
        rest.remove_prefix(1);
        return true;
    }
    const int high = rest.front() == 'u' ? hexNumber(rest.substr(1)) : -1;
    if (high < 0) return false;
    rest.remove_prefix(5);
    auto code = static_cast<unsigned>(high);
    if (code >= 0xD800U && code < 0xDC00U && rest.starts_with("\\u")) {
        const int low = hexNumber(rest.substr(2));
        if (low >= 0xDC00 && low < 0xE000) {
            code = 0x10000U + ((code - 0xD800U) << 10U) + (static_cast<unsigned>(low) - 0xDC00U);
            rest.remove_prefix(6);
        }
    }
    appendUtf8(out, code);
    return true;
}

bool appendDecoded(std::string& out, BytesView body)
{
    while (!body.empty()) {
        const std::size_t escape = body.find('\\');
        out += body.substr(0, escape);
        if (escape == BytesView::npos) return true;
        body.remove_prefix(escape + 1);
        if (!appendEscape(out, body)) return false;
    }
    return true;
}

// A bit in each byte of `word` that equals `c`; exact in the first one, which is all that counts
// (A. Mycroft's test for a zero byte).
std::uint64_t bytesEqual(std::uint64_t word, char c)
{
    constexpr std::uint64_t kOnes = 0x0101010101010101ULL;
    const std::uint64_t zeros = word ^ (kOnes * static_cast<unsigned char>(c));
    return (zeros - kOnes) & ~zeros & (kOnes << 7U);
}

// The first of the two in [at, end), or `end`.
const char* quoteOrEscape(const char* at, const char* end)
{
    static_assert(std::endian::native == std::endian::little);
    for (std::uint64_t word = 0; end - at >= std::ptrdiff_t{sizeof word}; at += sizeof word) {
        std::memcpy(&word, at, sizeof word);
        const std::uint64_t found = bytesEqual(word, '"') | bytesEqual(word, '\\');
        if (found != 0) return at + std::countr_zero(found) / 8;
    }
    while (at != end && *at != '"' && *at != '\\')
        ++at;
    return at;
}

void keep(JsonScan::Captured& one, JsonScan::Found found, BytesView text, bool verbatim)
{
    if (verbatim && found == JsonScan::Found::kText) text = {text.data() - 1, text.size() + 2};
    one.twice = one.found != JsonScan::Found::kNothing;
    one.found = found;
    one.text = text;
    one.decoded = false;
}

}  // namespace

JsonScan::JsonScan(std::vector<std::string> paths, JsonRules rules)
    : paths_(std::move(paths)), rules_(std::move(rules)), captured_(paths_.size())
{
    for (const std::string& path : paths_)
        indexed_ = indexed_ || path.find('[') != std::string::npos;
}

inline bool JsonScan::claims(std::size_t path, BytesView name)
{
    if (paths_[path].size() != name.size() || name.empty()) return false;
    const bool exact = paths_[path] == name;
    if (!rules_.table) return exact;
    if (!exact && !std::ranges::equal(paths_[path], name, {}, JsonRules::folded, JsonRules::folded))
        return false;
    Captured& one = captured_[path];
    if (one.found != Found::kNothing && one.exactName && !exact) return false;
    if (std::exchange(one.exactName, exact) != exact) one.found = Found::kNothing;
    return true;
}

void JsonScan::reset()
{
    for (Captured& one : captured_) {
        one.found = Found::kNothing;
        one.twice = false;
    }
    at_ = 0;
}

bool JsonScan::read(BytesView line)
{
    text_ = withoutByteOrderMark(line);
    reset();
    if (misses_ < kMissesMax) {
        if (readPlain()) {
            misses_ = 0;
            return true;
        }
        ++misses_;
        reset();
    }
    path_.clear();
    levels_.clear();
    arrays_ = 0;
    skipBlanks();
    if (!accept('{')) return false;
    open(false);
    while (!levels_.empty()) {
        skipBlanks();
        if (at_ == text_.size() || !step()) return false;
    }
    skipBlanks();
    return at_ == text_.size();
}

// False says nothing about the line, only that the long way has to read it.
bool JsonScan::readPlain()
{
    if (!accept('{')) return false;
    do {
        BytesView name;
        BytesView value;
        Found found = Found::kText;
        skipBlanks();
        if (!readPlainString(name)) return false;
        skipBlanks();
        if (!accept(':')) return false;
        skipBlanks();
        if (!readPlainString(value)) found = readLiteral(value);
        if (found == Found::kNothing) return false;
        for (std::size_t i = 0; i < paths_.size(); ++i) {
            if (claims(i, name)) keep(captured_[i], found, value, rules_.isVerbatim(i));
        }
        skipBlanks();
    } while (accept(','));
    if (!accept('}')) return false;
    skipBlanks();
    return at_ == text_.size();
}

// Without escapes; at_ stays when there is none.
bool JsonScan::readPlainString(BytesView& text)
{
    const char* const end = text_.data() + text_.size();
    const char* const begin = text_.data() + at_;
    if (begin == end || *begin != '"') return false;
    const char* const at = quoteOrEscape(begin + 1, end);
    if (at == end || *at != '"') return false;
    text = {begin + 1, static_cast<std::size_t>(at - begin - 1)};
    at_ += text.size() + 2;
    return true;
}

void JsonScan::skipBlanks()
{
    while (at_ < text_.size()
           && (text_[at_] == ' ' || text_[at_] == '\t' || text_[at_] == '\r' || text_[at_] == '\n'))
        ++at_;
}

bool JsonScan::accept(char c)
{
    if (at_ == text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
}

void JsonScan::open(bool array)
{
    levels_.push_back({array, path_.size(), at_ - 1});
    arrays_ += array && !indexed_ ? 1U : 0U;
    expect_ = Expect::kFirst;
}

void JsonScan::close()
{
    path_.resize(levels_.back().pathLength);
    arrays_ -= levels_.back().array && !indexed_ ? 1U : 0U;
    const std::size_t begin = levels_.back().begin;
    for (std::size_t i = 0; arrays_ == 0 && !path_.empty() && i < paths_.size(); ++i)
        if (claims(i, path_)) captured_[i].text = text_.substr(begin, at_ - begin);
    levels_.pop_back();
    expect_ = Expect::kNext;
}

bool JsonScan::step()
{
    const bool array = levels_.back().array;
    const bool mayEnd = expect_ == Expect::kFirst || expect_ == Expect::kNext;
    if (mayEnd && accept(array ? ']' : '}')) {
        close();
        return true;
    }
    if (expect_ == Expect::kNext) {
        expect_ = array ? Expect::kItem : Expect::kMember;
        return accept(',');
    }
    if (array && indexed_) {
        path_.resize(levels_.back().pathLength);
        path_ += '[' + std::to_string(levels_.back().items++) + ']';
    }
    return array ? readValue() : readMember();
}

bool JsonScan::readMember()
{
    BytesView name;
    bool escaped = false;
    if (!readString(name, escaped)) return false;
    if (arrays_ == 0) {
        path_.resize(levels_.back().pathLength);
        if (levels_.size() > 1) path_ += '.';  // not path_.empty(): a member's name may be empty
        const std::size_t begin = path_.size();
        if (!escaped) {
            path_ += name;
        } else if (!appendDecoded(path_, name)) {
            path_.replace(begin, std::string::npos, name);
        }
    }
    skipBlanks();
    if (!accept(':')) return false;
    skipBlanks();
    return at_ < text_.size() && readValue();
}

bool JsonScan::readValue()
{
    const char c = text_[at_];
    if (c == '{' || c == '[') {
        ++at_;
        if (!capture(Found::kOther, {})) return false;
        open(c == '[');
        return true;
    }
    expect_ = Expect::kNext;
    BytesView body;
    if (c != '"') {
        const Found found = readLiteral(body);
        return found != Found::kNothing && capture(found, body);
    }
    bool escaped = false;
    return readString(body, escaped) && capture(Found::kText, body, escaped);
}

JsonScan::Found JsonScan::readLiteral(BytesView& word)
{
    std::size_t end = at_;
    while (end < text_.size() && !endsLiteral(text_[end]))
        ++end;
    word = text_.substr(at_, end - at_);
    at_ += word.size();
    if (isNumber(word)) return Found::kNumber;
    if (word == "null") return Found::kNull;
    const bool known = word == "true" || word == "false" || word == "NaN" || word == "Infinity"
                       || word == "-Infinity";
    return known ? Found::kOther : Found::kNothing;
}

bool JsonScan::readString(BytesView& body, bool& escaped)
{
    if (!accept('"')) return false;
    const std::size_t begin = at_;
    // Two searches for one character each are many times faster than one for either.
    std::size_t quote = text_.find('"', at_);
    while (true) {
        if (quote < at_) quote = text_.find('"', at_);  // it was escaped
        const std::size_t escape = text_.substr(0, quote).find('\\', at_);
        if (escape == BytesView::npos) {
            if (quote == BytesView::npos) return false;
            at_ = quote + 1;
            body = text_.substr(begin, quote - begin);
            return true;
        }
        escaped = true;
        at_ = escape + 2;
        if (at_ > text_.size()) return false;
    }
}

bool JsonScan::capture(Found found, BytesView text, bool escaped)
{
    if (arrays_ > 0) return true;
    for (std::size_t i = 0; i < paths_.size(); ++i) {
        if (!claims(i, path_)) continue;
        Captured& one = captured_[i];
        keep(one, found, text, rules_.isVerbatim(i));
        if (!escaped || rules_.isVerbatim(i)) continue;
        one.storage.clear();
        if (!appendDecoded(one.storage, text)) return false;
        one.text = one.storage;
        one.decoded = true;
    }
    return true;
}

}  // namespace foreshard
