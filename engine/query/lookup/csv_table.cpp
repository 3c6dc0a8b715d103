#include "engine/common/env/real/posix_io.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/text_decoder.h"
#include "engine/query/lookup/keyed_rows.h"
#include "engine/query/lookup/table_kinds.h"
#include "engine/query/pipeline/table/table_inference.h"
#include "engine/query/pipeline/table/table_options.h"

#include <fcntl.h>
#include <mutex>
#include <sys/stat.h>

namespace foreshard::sql {
namespace {

constexpr std::size_t kLookupFileBytesMax = std::size_t{512} << 20U;
// A file that is rewritten in place is read once it has been quiet for this long.
constexpr Nanos kQuietTime = 500ms;
constexpr Nanos kQuietWaitMax = 5s;

struct FileVersion {
    std::uint64_t inode = 0;
    std::size_t size = 0;
    Nanos changed{};  // since 1970
    friend bool operator==(const FileVersion&, const FileVersion&) = default;
};

Result<FileVersion> versionOfFile(const std::string& path)
{
    struct stat facts = {};
    if (::stat(path.c_str(), &facts) != 0) return posixError(errno, "read", path);
    return FileVersion{facts.st_ino, static_cast<std::size_t>(facts.st_size),
                       std::chrono::seconds(facts.st_ctim.tv_sec) + Nanos(facts.st_ctim.tv_nsec)};
}

Result<Bytes> readLookupText(const LookupAddress& address, std::size_t size)
{
    FS_TRY(const Dialect dialect, dialectOfWords(address.dialect));
    const Error tooLarge{
        Errc::kInvalid,
        address.path + " holds more than 512 MiB: import it into SQLite or PostgreSQL"};
    if (size > kLookupFileBytesMax) return tooLarge;
    FS_TRY(const UniqueFd file, openRegular(address.path, O_RDONLY, "read"));
    FS_TRY(const Bytes raw, readAt(file.get(), 0, size, address.path));
    TextDecoder decoder({dialect.encoding});
    decoder.give(raw);
    for (Bytes text; text.size() <= kLookupFileBytesMax;) {
        FS_TRY(const Bytes more, decoder.take(true).during(address.path));
        if (more.empty()) return text;
        text += more;
    }
    return tooLarge;
}

// The first row of `text`, with its line end. A quoted field may contain line ends.
BytesView firstCsvRow(BytesView text, const CsvSyntax& syntax)
{
    bool quoted = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\n' && !quoted) return text.substr(0, at + 1);
        if (!syntax.quoteAt(text, at)) continue;
        if (quoted && syntax.quoteAt(text, at + 1))
            ++at;
        else
            quoted = !quoted && syntax.opensField(text, at);
    }
    return text;
}

// With the forms of numbers and dates that a source would detect.
Result<Dialect> dialectOfLookup(BytesView text, std::vector<std::string> words,
                                const LookupStep& step, const std::vector<std::string>& names)
{
    constexpr std::size_t kSampledBytes = 1U << 20U;
    FS_TRY(const Dialect given, dialectOfWords(words));
    const TextPiece start{Bytes(text.substr(
        0, text.size() <= kSampledBytes ? kSampledBytes : text.rfind('\n', kSampledBytes)))};
    const TableSample sample = sampleCsv({&start, 1}, given, names);
    FS_TRY_STATUS(checkDayNumbers(sample, step.columns, given));
    const DetectedForms found = detectTableForms(sample, step.columns, given);
    words.insert(words.end(), found.words.begin(), found.words.end());
    return dialectOfWords(std::move(words));
}

Result<RowBatch> parseLookupCsv(BytesView text, const std::vector<std::string>& words,
                                const LookupStep& step, ValueContext& context)
{
    std::vector<std::string> names(step.columns.size());
    std::ranges::transform(step.columns, names.begin(), &Field::name);
    FS_TRY(Dialect dialect, dialectOfLookup(text, words, step, names));
    FS_TRY(const CellReader cells, CellReader::of(dialect));
    const auto header = findCsvHeader(text, true, dialect, names);
    if (!header)
        return Error{Errc::kInvalid, "the file is empty: write a header with the column names"};
    FS_TRY(const ColumnList positions, locateColumns(step.columns, header->names));
    dialect.delimiter = header->delimiter;
    dialect.padded = header->padded;
    const CsvSyntax syntax(dialect);

    RowBatch rows(step.columns);
    std::vector<CsvField> fields;
    std::vector<BytesView> texts(positions.size());
    for (BytesView rest = text.substr(header->end); !rest.empty();) {
        const BytesView row = firstCsvRow(rest, syntax);
        rest.remove_prefix(row.size());
        if (trimmed(withoutLineEnd(row)).empty()
            || (!dialect.comment.empty() && row.starts_with(dialect.comment)))
            continue;
        if (syntax.split(withoutLineEnd(row), fields) != RejectReason::kNone
            || fields.size() != header->names.size()) {
            return Error{
                Errc::kInvalid,
                "line " + std::to_string(std::count(text.begin(), row.begin(), '\n') + 1)
                    + " does not have the fields of the header: correct its delimiters and quotes"};
        }
        for (std::size_t i = 0; i < texts.size(); ++i) {
            const CsvField& field = fields[positions[i]];
            const bool null =
                !field.quoted
                && (field.text.empty() || std::ranges::count(dialect.nulls, field.text) > 0);
            texts[i] = null ? kNullText : syntax.text(field, context.texts);
        }
        appendLookupRow(rows, step, texts, context, dialect.hasPlainFields() ? nullptr : &cells);
    }
    return rows;
}

class CsvTable final : public LookupTable {
public:
    CsvTable(LookupAddress address, LookupStep step)
        : address_(std::move(address)), step_(std::move(step))
    {
    }

    Result<Matches> find(const RowBatch& keys, ValueContext& context) override
    {
        FS_TRY(const auto rows, currentRows(context.errors));
        return rows->find(keys, context);
    }

private:
    Result<std::shared_ptr<const KeyedRows>> currentRows(ValueErrors& errors)
    {
        const std::lock_guard lock(mutex_);
        FS_TRY(const FileVersion version, versionOfFile(address_.path));
        if (version != loaded_ && !awaitsWriter(version)) FS_TRY_STATUS(load(version, errors));
        return rows_;
    }

    bool awaitsWriter(const FileVersion& version)
    {
        if (!rows_ || version.inode != loaded_.inode) return false;
        const Nanos now = std::chrono::system_clock::now().time_since_epoch();
        if (!changeSeen_) changeSeen_ = now;
        return now - version.changed < kQuietTime && now - *changeSeen_ < kQuietWaitMax;
    }

    Status load(const FileVersion& version, ValueErrors& errors)
    {
        FS_TRY(const Bytes text, readLookupText(address_, version.size));
        FS_TRY(const FileVersion after, versionOfFile(address_.path));
        if (after != version)
            return Error{
                Errc::kUnavailable,
                address_.path + " changed while it was read: write a new file and rename it"};
        ValueContext parsing{{}, errors};
        FS_TRY(const RowBatch parsed,
               parseLookupCsv(text, address_.dialect, step_, parsing).during(address_.path));
        auto rows = std::make_shared<KeyedRows>(step_.columns, step_.keyColumns);
        rows->add(parsed, allRows(parsed.size()));
        errors = parsing.errors;
        rows_ = std::move(rows);
        loaded_ = version;
        changeSeen_.reset();
        return {};
    }

    LookupAddress address_;
    LookupStep step_;
    std::mutex mutex_;
    std::shared_ptr<const KeyedRows> rows_;
    FileVersion loaded_;
    std::optional<Nanos> changeSeen_;
};

}  // namespace

std::unique_ptr<LookupTable> csvTable(LookupAddress address, LookupStep step)
{
    return std::make_unique<CsvTable>(std::move(address), std::move(step));
}

}  // namespace foreshard::sql
