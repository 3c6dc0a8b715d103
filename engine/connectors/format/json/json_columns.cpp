// simdjson's stage 1 (Langdale and Lemire, "Parsing Gigabytes of JSON per Second") checks UTF-8 and
// quoting and lists the offset of every token. This file walks that list to check the grammar and
// pick out the fields. simdjson's On-Demand API does not validate the values it skips, and its DOM
// keeps neither the literal of a number nor the position of a string.
#include "engine/connectors/format/json/json_columns.h"

#include "engine/common/base/check.h"
#include "engine/connectors/format/json/simdjson_versions.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <cstring>
#include <limits>
#include <map>
#include <optional>
#include <simdjson.h>
#include <utility>

namespace foreshard {
namespace {

// Small enough for the bytes and their token offsets to stay in the cache between the two stages.
constexpr std::size_t kChunkBytes = std::size_t{16} << 10U;
// Longer and deeper rows are left to the row parser. The index takes four bytes per input byte.
constexpr std::size_t kRowBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kDepthMax = 128;
constexpr std::size_t kPadding = simdjson::SIMDJSON_PADDING;
constexpr std::size_t kNoColumn = std::numeric_limits<std::size_t>::max();

using Word = std::uint64_t;
constexpr Word kOnes = 0x0101010101010101ULL;
constexpr Word kHighBits = kOnes << 7U;
static_assert(std::endian::native == std::endian::little);

// The functions that load words may read up to two words past the text they are given.
Word loadWord(const char* at)
{
    Word word = 0;
    std::memcpy(&word, at, sizeof word);
    return word;
}

// The first eight bytes, filled up with zeros.
Word firstWord(BytesView text)
{
    const Word word = loadWord(text.data());
    return text.size() >= sizeof word ? word : word & ((Word{1} << (8 * text.size())) - 1);
}

// Short texts use A. Mycroft's test for a zero byte.
inline bool hasBackslash(BytesView text)
{
    if (text.size() > sizeof(Word)) return std::memchr(text.data(), '\\', text.size()) != nullptr;
    const Word zeros = firstWord(text) ^ (kOnes * '\\');
    return ((zeros - kOnes) & ~zeros & kHighBits) != 0;
}

bool isBlank(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

// The high bit of each byte that is not a digit; exact up to the first such byte. Digits become 0
// to 9, the only values that stay below 0x80 when 0x76 is added.
Word nonDigits(const char* at)
{
    const Word values = loadWord(at) ^ (kOnes * '0');
    return ((values + kOnes * 0x76) | values) & kHighBits;
}

// REQUIRES: a byte that is not a digit follows.
inline const char* skipDigits(const char* at)
{
    for (;; at += sizeof(Word)) {
        const Word others = nonDigits(at);
        if (others != 0) return at + static_cast<unsigned>(std::countr_zero(others)) / 8;
    }
}

// The common kind of number: an unsigned integer of up to 16 digits, with no blank after it.
inline bool isShortInteger(const char* at, const char* next)
{
    const auto size = static_cast<std::size_t>(next - at);
    if (*at == '0') return size == 1;
    if (size <= sizeof(Word)) return nonDigits(at) << (64 - 8 * size) == 0;
    return size <= 2 * sizeof(Word) && (nonDigits(at) | nonDigits(next - sizeof(Word))) == 0;
}

// The end of the number that starts at `at`, or null if there is none. `next` is the next token.
const char* numberEnd(const char* at, const char* next)
{
    if (*at == '-') ++at;
    const char* end = skipDigits(at);
    if (end == at || (*at == '0' && end - at > 1)) return nullptr;
    if (*end == '.') {
        at = end + 1;
        end = skipDigits(at);
        if (end == at) return nullptr;
    }
    if (*end == 'e' || *end == 'E') {
        at = end + (end[1] == '+' || end[1] == '-' ? 2 : 1);
        end = skipDigits(at);
        if (end == at) return nullptr;
    }
    return end == next || isBlank(*end) ? end : nullptr;
}

// From the start of a token to the start of the next, without the blanks between them.
inline BytesView tokenText(const char* at, const char* next)
{
    while (isBlank(next[-1]))
        --next;
    return {at, static_cast<std::size_t>(next - at)};
}

inline BytesView stringBody(const char* quote, const char* next)
{
    while (*--next != '"') {
    }
    return {quote + 1, static_cast<std::size_t>(next - quote - 1)};
}

bool isKeyword(BytesView word)
{
    return word == "null" || word == "true" || word == "false" || word == "NaN"
           || word == "Infinity" || word == "-Infinity";
}

// With the size, the first and last eight bytes identify a name of up to 16 bytes.
struct NameKey {
    NameKey() = default;
    explicit NameKey(BytesView name)
        : head(firstWord(name)),
          tail(name.size() > sizeof(Word) ? loadWord(&name[name.size() - sizeof(Word)]) : 0),
          size(name.size())
    {
    }
    bool operator==(const NameKey&) const = default;
    // Fibonacci hashing. The high bits depend on all input bits.
    std::size_t hash(unsigned bits) const
    {
        return ((head + std::rotl(tail, 29) + size) * 0x9E3779B97F4A7C15ULL) >> (64U - bits);
    }

    Word head = 0;
    Word tail = 0;
    std::size_t size = 0;
};

// Compares the bytes after an opening quote with a name and its closing quote, without finding the
// end of the string first. Matches nothing if the name is too long or has to be escaped.
class NamePattern {
public:
    NamePattern() = default;
    NamePattern(const std::string& name, bool anyCase)
    {
        if (name.size() >= sizeof bytes_ || name.find_first_of("\"\\") != std::string::npos) return;
        std::memcpy(bytes_.data(), (name + '"').data(), name.size() + 1);
        std::memset(mask_.data(), 0xFF, name.size() + 1);
        for (std::size_t i = 0; anyCase && i < name.size(); ++i) {
            const Word caseBit = name[i] >= 'a' && name[i] <= 'z' ? Word{0x20} << i % 8 * 8 : 0;
            bytes_[i / 8] &= ~caseBit;
            mask_[i / 8] &= ~caseBit;
        }
    }
    bool matches(const char* at) const
    {
        return (loadWord(at) & mask_[0]) == bytes_[0]
               && (loadWord(at + sizeof(Word)) & mask_[1]) == bytes_[1];
    }

private:
    std::array<Word, 2> bytes_{1, 0};
    std::array<Word, 2> mask_{};
};

// A position in a document whose dotted path is a wanted path or a prefix of one.
struct PathNode {
    struct Member {
        NamePattern pattern;
        NameKey key;
        std::string name;
        PathNode* node = nullptr;  // null in an empty slot
    };

    // REQUIRES: the name is decoded, and `members` is not empty.
    PathNode* findMember(BytesView name) const
    {
        const NameKey key(name);
        for (std::size_t slot = key.hash(hashBits);; ++slot) {
            const Member& member = members[slot];
            if (member.node == nullptr) return nullptr;
            if (member.key == key && (key.size <= 2 * sizeof(Word) || member.name == name))
                return member.node;
        }
    }
    PathNode* findItem(std::size_t index) const
    {
        const auto item = items.find(index);
        return item == items.end() ? nullptr : item->second;
    }
    void setMembers(const std::map<std::string, PathNode*>& byName, bool anyCase);

    std::size_t column = kNoColumn;
    std::uint64_t seenInRow = 0;  // serial number of the last row that had this field
    bool verbatim = false;
    unsigned hashBits = 0;
    std::vector<Member> members;  // linear probing, with spare slots instead of wrapping around
    std::map<std::size_t, PathNode*> items;
    // The member to try first, by the byte after the opening quote. Null: no member can match.
    std::array<const Member*, 256> guesses{};
};

void PathNode::setMembers(const std::map<std::string, PathNode*>& byName, bool anyCase)
{
    if (byName.empty()) return;
    hashBits = static_cast<unsigned>(std::bit_width(byName.size())) + 2;
    members.resize((std::size_t{1} << hashBits) + byName.size());
    guesses['\\'] = &members.back();  // always empty; an escape can spell any first byte
    for (const auto& [name, node] : byName) {
        const std::string padded = name + std::string(sizeof(Word), '"');
        const NameKey key(BytesView(padded.data(), name.size()));
        std::size_t slot = key.hash(hashBits);
        while (members[slot].node != nullptr)
            ++slot;
        members[slot] = {NamePattern(name, anyCase), key, name, node};
        guesses[static_cast<unsigned char>(padded.front())] = &members[slot];
    }
    if (anyCase) std::copy(&guesses['a'], &guesses['z'] + 1, &guesses['A']);
}

// The n of "[n]", spelled as JsonScan spells it.
std::optional<std::size_t> itemIndex(BytesView step)
{
    if (!step.starts_with('[')) return std::nullopt;
    std::size_t index = 0;
    std::from_chars(step.data() + 1, step.data() + step.size(), index);
    if (step != '[' + std::to_string(index) + ']') return std::nullopt;
    return index;
}

// The wanted paths as a graph. A name may contain dots and brackets, so a node has an edge to every
// longer path that it is a prefix of: "a.b" is reached through "a" and as one member of the root.
class PathGraph {
public:
    PathGraph(const std::vector<std::string>& paths, const JsonRules& rules) : anyCase_(rules.table)
    {
        for (std::size_t column = 0; column < paths.size(); ++column)
            add(paths[column], column, rules.isVerbatim(column));
        std::map<std::string, PathNode*> all;
        for (auto& [path, node] : nodes_) {
            link(path, node);
            all[path] = &node;
        }
        root_.setMembers(all, anyCase_);
    }
    PathGraph(const PathGraph&) = delete;
    PathGraph& operator=(const PathGraph&) = delete;

    const PathNode& root() const { return root_; }
    // Stands for every position that has no wanted field below it.
    const PathNode& unwanted() const { return unwanted_; }
    // Only the first column of a path is filled while the rows are read.
    void copyRepeatedColumns(std::span<TextColumn> columns) const
    {
        for (const auto& [first, repeated] : repeats_)
            columns[repeated] = columns[first];
    }

private:
    void add(std::string path, std::size_t column, bool verbatim)
    {
        if (anyCase_) std::ranges::transform(path, path.begin(), JsonRules::folded);
        if (path.empty()) return;
        for (std::size_t end = 0; end < path.size(); ++end) {
            if (path[end] == '.' || path[end] == '[') nodes_.try_emplace(path.substr(0, end));
        }
        PathNode& node = nodes_[path];
        if (node.column == kNoColumn) {
            node.column = column;
            node.verbatim = verbatim;
        } else {
            repeats_.emplace_back(node.column, column);
        }
    }
    void link(const std::string& path, PathNode& node)
    {
        std::map<std::string, PathNode*> byName;
        for (auto longer = nodes_.upper_bound(path);
             longer != nodes_.end() && longer->first.starts_with(path); ++longer) {
            const std::string step = longer->first.substr(path.size());
            if (step.starts_with('.')) byName[step.substr(1)] = &longer->second;
            if (const auto index = itemIndex(step)) node.items[*index] = &longer->second;
        }
        node.setMembers(byName, anyCase_);
    }

    bool anyCase_;
    PathNode root_;
    PathNode unwanted_;
    std::map<std::string, PathNode> nodes_;
    std::vector<std::pair<std::size_t, std::size_t>> repeats_;
};

const char* endOf(BytesView row) { return row.data() + row.size(); }

}  // namespace

// The methods that take a token return the first token they did not consume, or null if the row
// has to go to the row parser. They need no bounds checks: a row is only walked if its last token
// is '}', and nothing consumes that token except the end of the outermost object.
class JsonColumns::Reader {
public:
    struct Block {
        std::span<const BytesView> rows;
        const char* readableEnd = nullptr;
        std::span<RowPath> paths;
        std::span<TextColumn> columns;
        ByteArena* arena = nullptr;
    };

    Reader(const std::vector<std::string>& paths, const JsonRules& rules)
        : graph_(paths, rules), table_(rules.table)
    {
    }
    void read(const Block& block);

private:
    using Token = const std::uint32_t*;  // points at an offset into text_

    std::size_t chunkEnd(std::size_t first) const;
    bool readChunk(std::size_t first, std::size_t end);
    bool index(BytesView chunk);
    bool readRow(BytesView row, Token& token);
    Token readObject(Token token, const PathNode& node, std::size_t depth);
    Token readArray(Token token, const PathNode& node, std::size_t depth);
    Token readValue(const char* text, Token token, PathNode* node, std::size_t depth);
    Token readField(const char* text, Token token, PathNode& node, std::size_t depth);
    Token readAsWritten(Token token, const PathNode& node, std::size_t depth);
    std::optional<PathNode*> findMember(const PathNode& node, BytesView name);
    bool decode(BytesView& body);
    void markSlow(std::size_t row);

    PathGraph graph_;
    bool table_;
    Bytes folded_;  // the last name that was looked up, with padding
    std::unique_ptr<simdjson::internal::dom_parser_implementation> parser_;
    Bytes padded_;   // copy of a chunk that has too few readable bytes after it
    Bytes decoded_;  // the last string that had escapes, with padding
    Block block_;
    const char* chunk_ = nullptr;  // in the caller's memory
    const char* text_ = nullptr;   // chunk_, or its copy
    std::size_t row_ = 0;
    std::uint64_t rowSerial_ = 0;
    std::size_t lastBrace_ = 0;  // offset of the last token of the row
};

void JsonColumns::Reader::read(const Block& block)
{
    block_ = block;
    for (std::size_t first = 0, end = 0; first < block.rows.size(); first = end) {
        end = first + 1;
        if (block.paths[first] != RowPath::kFast) continue;
        end = chunkEnd(first);
        if (readChunk(first, end)) continue;
        // Stage 1 does not say where it failed. Retrying row by row reads each byte twice at most.
        for (std::size_t row = first; row < end; ++row) {
            if (block.paths[row] == RowPath::kFast && !readChunk(row, row + 1)) markSlow(row);
        }
    }
    graph_.copyRepeatedColumns(block.columns);
}

// As many rows as fit into kChunkBytes, but at least one.
std::size_t JsonColumns::Reader::chunkEnd(std::size_t first) const
{
    const char* const begin = block_.rows[first].data();
    const auto rest = block_.rows.subspan(first + 1);
    const auto end = std::partition_point(rest.begin(), rest.end(), [begin](BytesView row) {
        return static_cast<std::size_t>(endOf(row) - begin) <= kChunkBytes;
    });
    return first + 1 + static_cast<std::size_t>(end - rest.begin());
}

// False if the chunk could not be split into tokens.
bool JsonColumns::Reader::readChunk(std::size_t first, std::size_t end)
{
    if (!index(BytesView(block_.rows[first].data(), endOf(block_.rows[end - 1])))) return false;
    Token token = parser_->structural_indexes.get();
    for (row_ = first; row_ < end; ++row_) {
        if (block_.paths[row_] != RowPath::kFast || readRow(block_.rows[row_], token)) continue;
        // The stage 1 for processors without SIMD lets a string run on over an escaped line end.
        if (row_ > first && block_.rows[row_ - 1].ends_with("\\\n")) return false;
        markSlow(row_);
    }
    return true;
}

// Stage 1 rejects a line end inside a string, so an unclosed quote cannot affect other rows.
bool JsonColumns::Reader::index(BytesView chunk)
{
    if (chunk.empty() || chunk.size() > kRowBytesMax) return false;
    if (!parser_ || parser_->capacity() < chunk.size()) {
        const std::size_t capacity = std::max(kChunkBytes, std::bit_ceil(chunk.size()));
        const simdjson::error_code error =
            simdjson::get_active_implementation()->create_dom_parser_implementation(capacity, 1,
                                                                                    parser_);
        if (error != simdjson::SUCCESS) {
            parser_.reset();
            return false;
        }
    }
    chunk_ = chunk.data();
    text_ = chunk_;
    if (static_cast<std::size_t>(block_.readableEnd - endOf(chunk)) < kPadding)
        text_ = padded_.assign(chunk).append(kPadding, ' ').data();
    return parser_->stage1(reinterpret_cast<const std::uint8_t*>(text_), chunk.size(),
                           simdjson::stage1_mode::regular)
           == simdjson::SUCCESS;
}

// `token` is at or before the first token of the row, and stays at or before that of the next.
inline bool JsonColumns::Reader::readRow(BytesView row, Token& token)
{
    while (!row.empty() && row.back() != '}' && isBlank(row.back()))
        row.remove_suffix(1);
    if (!row.ends_with('}')) return false;
    while (row.front() != '{' && isBlank(row.front()))
        row.remove_prefix(1);
    if (row.front() != '{') return false;
    const auto begin = static_cast<std::size_t>(row.data() - chunk_);
    while (*token < begin)  // stage 1 ends the list with the size of the chunk
        ++token;
    if (*token != begin) return false;
    lastBrace_ = begin + row.size() - 1;
    ++rowSerial_;
    const Token next = readObject(token + 1, graph_.root(), 1);
    if (next == nullptr) return false;
    token = next;
    return next[-1] == lastBrace_;
}

// `token` follows the opening brace.
JsonColumns::Reader::Token JsonColumns::Reader::readObject(Token token, const PathNode& node,
                                                           std::size_t depth)
{
    const char* const text = text_;
    if (text[*token] == '}') return token + 1;
    while (true) {
        const char* const quote = text + token[0];
        if (*quote != '"' || text[token[1]] != ':') return nullptr;
        PathNode* member = nullptr;
        if (const auto* const guess = node.guesses[static_cast<unsigned char>(quote[1])]) {
            member = guess->node;
            if (!guess->pattern.matches(quote + 1)) {
                const std::optional<PathNode*> found =
                    findMember(node, stringBody(quote, text + token[1]));
                if (!found) return nullptr;
                member = *found;
            }
        }
        token = readValue(text, token + 2, member, depth);
        if (token == nullptr) return nullptr;
        const char separator = text[*token++];
        if (separator != ',') return separator == '}' ? token : nullptr;
    }
}

// `token` follows the opening bracket.
JsonColumns::Reader::Token JsonColumns::Reader::readArray(Token token, const PathNode& node,
                                                          std::size_t depth)
{
    const char* const text = text_;
    if (text[*token] == ']') return token + 1;
    for (std::size_t item = 0;; ++item) {
        token = readValue(text, token, node.findItem(item), depth);
        if (token == nullptr) return nullptr;
        const char separator = text[*token++];
        if (separator != ',') return separator == ']' ? token : nullptr;
    }
}

// `node` is null if nothing at or below this value is wanted.
[[gnu::always_inline]] inline JsonColumns::Reader::Token JsonColumns::Reader::readValue(
    const char* text, Token token, PathNode* node, std::size_t depth)
{
    if (node != nullptr && node->column != kNoColumn) return readField(text, token, *node, depth);
    const char* const at = text + token[0];
    if (*at == '"') return token + 1;
    if (*at != '{' && *at != '[') {
        const char* const next = text + token[1];
        const bool valid = isShortInteger(at, next) || numberEnd(at, next) != nullptr
                           || isKeyword(tokenText(at, next));
        return valid ? token + 1 : nullptr;
    }
    if (depth == kDepthMax) return nullptr;
    const PathNode& inner = node != nullptr ? *node : graph_.unwanted();
    token = *at == '{' ? readObject(token + 1, inner, depth + 1)
                       : readArray(token + 1, inner, depth + 1);
    return token != nullptr && token[-1] != lastBrace_ ? token : nullptr;
}

[[gnu::always_inline]] inline JsonColumns::Reader::Token JsonColumns::Reader::readField(
    const char* text, Token token, PathNode& node, std::size_t depth)
{
    if (std::exchange(node.seenInRow, rowSerial_) == rowSerial_) return nullptr;
    const char* const at = text + token[0];
    const char* const next = text + token[1];
    BytesView& field = block_.columns[node.column][row_];
    if (*at == '"' && !node.verbatim) {
        BytesView body = stringBody(at, next);
        if (hasBackslash(body)) {
            if (!decode(body)) return nullptr;
            field = block_.arena->store(body);
        } else {
            field = {chunk_ + token[0] + 1, body.size()};
        }
    } else if (const char* const end = isShortInteger(at, next) ? next : numberEnd(at, next)) {
        field = {chunk_ + token[0], static_cast<std::size_t>(end - at)};
    } else if (tokenText(at, next) != "null") {
        return table_ && depth < kDepthMax ? readAsWritten(token, node, depth) : nullptr;
    }
    return token + 1;
}

[[gnu::noinline]] JsonColumns::Reader::Token JsonColumns::Reader::readAsWritten(
    Token token, const PathNode& node, std::size_t depth)
{
    const char* const at = text_ + *token;
    const Token end = *at == '{'   ? readObject(token + 1, node, depth + 1)
                      : *at == '[' ? readArray(token + 1, node, depth + 1)
                                   : readValue(text_, token, nullptr, depth);
    if (end == nullptr || end[-1] == lastBrace_) return nullptr;
    block_.columns[node.column][row_] = {chunk_ + *token, tokenText(at, text_ + *end).size()};
    return end;
}

// Null if the member is not wanted; no value if its name cannot be decoded.
[[gnu::noinline]] std::optional<PathNode*> JsonColumns::Reader::findMember(const PathNode& node,
                                                                           BytesView name)
{
    if (hasBackslash(name) && !decode(name)) return std::nullopt;
    if (!table_) return node.findMember(name);
    if (folded_.size() < name.size() + kPadding) folded_.resize(name.size() + kPadding);
    std::ranges::transform(name, folded_.begin(), JsonRules::folded);
    return node.findMember({folded_.data(), name.size()});
}

// Replaces the body of a string in text_ with its decoded text, which is valid until the next call.
// False for an unknown escape or an unpaired surrogate.
bool JsonColumns::Reader::decode(BytesView& body)
{
    if (decoded_.size() < body.size() + kPadding) decoded_.resize(body.size() + kPadding);
    auto* const begin = reinterpret_cast<std::uint8_t*>(decoded_.data());
    const std::uint8_t* const end =
        parseString(*parser_, reinterpret_cast<const std::uint8_t*>(body.data()), begin);
    if (end == nullptr) return false;
    body = {decoded_.data(), static_cast<std::size_t>(end - begin)};
    return true;
}

void JsonColumns::Reader::markSlow(std::size_t row)
{
    block_.paths[row] = RowPath::kSlow;
    for (TextColumn& column : block_.columns)
        column[row] = kNullText;
}

JsonColumns::JsonColumns(std::vector<std::string> paths, JsonRules rules)
    : paths_(std::move(paths)), rules_(std::move(rules))
{
}
JsonColumns::JsonColumns(const JsonColumns& other) : paths_(other.paths_), rules_(other.rules_) {}
JsonColumns::JsonColumns(JsonColumns&& other) noexcept = default;
JsonColumns& JsonColumns::operator=(const JsonColumns& other) { return *this = JsonColumns(other); }
JsonColumns& JsonColumns::operator=(JsonColumns&& other) noexcept = default;
JsonColumns::~JsonColumns() = default;

void JsonColumns::read(std::span<const BytesView> rows, std::size_t readableAfter,
                       std::span<RowPath> paths, std::span<TextColumn> columns, ByteArena& arena)
{
    FS_CHECK(paths.size() == rows.size() && columns.size() == paths_.size());
    for (TextColumn& column : columns)
        column.assign(rows.size(), kNullText);
    if (rows.empty()) return;
    if (!reader_) reader_ = std::make_unique<Reader>(paths_, rules_);
    const char* const readableEnd = endOf(rows.back()) + std::min(readableAfter, kPadding);
    reader_->read({rows, readableEnd, paths, columns, &arena});
}

}  // namespace foreshard
