#include "engine/connectors/sink/sink_verify.h"

#include "engine/common/base/crc32c.h"
#include "engine/connectors/sink/closed_files.h"
#include "engine/connectors/sink/row_text.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>

namespace foreshard {
namespace {

constexpr std::size_t kStep = 4U << 20U;
// No message is longer than 64 MiB, and of a control character JSON makes six.
constexpr std::size_t kRowMax = 6U * (64U << 20U);
constexpr int kLinesOfAKeyMax = 64;  // searched for a sound row behind a row without an end
constexpr const char* kRestore = ": restore the file and its .progress from the same backup";

class Verifier {
public:
    Verifier(std::string path, const WorkWatch& watch) : path_(std::move(path)), watch_(watch) {}
    Result<SinkVerifyReport> run(Disk& disk)
    {
        // The progress file is read first: the sink may still write, and the file then only grows.
        FS_TRY_STATUS(readProgress(disk));
        if (progress_ && isPlain(progress_->format))
            return Error{Errc::kInvalid,
                         path_ + " cannot be checked: plain rows have no checksums: compare the "
                                 "file with the one that `foreshard resink` writes"};
        FS_TRY(file_, disk.open(path_, OpenMode::kRead));
        report_.bytes = file_->size();
        FS_TRY_STATUS(begin());
        while (position_ < report_.bytes)
            FS_TRY_STATUS(step());
        if (inFrame_)
            halfEnd("the last frame has only " + std::to_string(last_.i) + " of its "
                    + std::to_string(last_.of) + " rows");
        compare();
        report_.shards = newest_.size();
        return std::move(report_);
    }

private:
    void problem(Errc code, const std::string& text, bool ofLine = true)
    {
        ++report_.problemCount;
        if (report_.problems.size() == SinkVerifyReport::kProblemsMax) return;
        report_.problems.push_back({ofLine ? line_ : 0, ofLine ? position_ : 0, Error{code, text}});
    }
    Status readProgress(Disk& disk)
    {
        const std::string path = sinkProgressPath(path_);
        const Result<Bytes> bytes = disk.readWhole(path);
        if (!bytes.ok() && bytes.error().code != Errc::kNotFound) return bytes.error();
        if (!bytes.ok() && isClosedFile(path_)) return {};
        if (!bytes.ok()) {
            problem(Errc::kGap,
                    path + " is missing: it was deleted, or the file was copied without it, so "
                           "a sink cannot resume this file: restore both from the same backup",
                    false);
            return {};
        }
        Result<SinkProgress> progress = parseSinkProgress(*bytes);
        if (progress.ok())
            progress_ = std::move(progress).value();
        else
            problem(Errc::kCorrupt, path + ": " + progress.error().message, false);
        return {};
    }
    // Finds the format and skips the csv header.
    Status begin()
    {
        FS_TRY_STATUS(fill(kStep));
        if (window_.starts_with("\x1f\x8b") || window_.starts_with("\x28\xb5\x2f\xfd"))
            return Error{
                Errc::kInvalid,
                path_ + " cannot be checked: it is compressed: decompress a copy, and check that"};
        const bool json = window_.starts_with('{') || window_.empty();
        report_.format = progress_ ? progress_->format
                         : json    ? SinkFormat::kJsonl
                                   : SinkFormat::kCsv;
        if (report_.format == SinkFormat::kJsonl || window_.empty()) return {};
        const std::size_t line = std::min(window_.find('\n'), window_.size() - 1) + 1;
        const BytesView header = rest().substr(0, line);
        const bool sound = progress_ && progress_->stream != 0
                               ? header == sinkHeaderIn(header, report_.format, progress_->columns)
                               : isSinkHeader(header);
        if (sound) {
            take(line);
            return {};
        }
        problem(Errc::kCorrupt, std::string("the header was changed") + kRestore);
        take(line);
        return {};
    }
    // Fills the window with at least `wanted` unread bytes, or with all that are left.
    Status fill(std::size_t wanted)
    {
        if (window_.size() - used_ >= wanted) return {};
        window_.erase(0, used_);
        used_ = 0;
        const std::uint64_t at = position_ + window_.size();
        const std::uint64_t left = report_.bytes - at;
        const auto length = static_cast<std::size_t>(
            std::min<std::uint64_t>(left, std::max(wanted, kStep) - window_.size()));
        if (length == 0) return {};
        if (watch_) watch_(position_, report_.bytes);
        FS_TRY(const Bytes more, file_->read(at, length));
        window_ += more;
        return {};
    }
    BytesView rest() const { return BytesView(window_).substr(used_); }
    void take(std::size_t bytes)
    {
        const BytesView taken = rest().substr(0, bytes);
        line_ += static_cast<std::uint64_t>(std::count(taken.begin(), taken.end(), '\n'));
        used_ += bytes;
        position_ += bytes;
    }
    // Checks one row, or one line that is no row.
    Status step()
    {
        if (rest().empty()) FS_TRY_STATUS(fill(kStep));
        if (rest().empty()) {
            problem(Errc::kGap, "the file was truncated while it was being read: check it again");
            position_ = report_.bytes;
            return {};
        }
        Result<SinkRow> row = readRow(report_.format, rest());
        for (std::size_t size = 2 * kStep; !row.ok() && row.error().code == Errc::kGap; size *= 2) {
            const bool more = position_ + rest().size() < report_.bytes && size <= kRowMax;
            if (!more) break;
            FS_TRY_STATUS(fill(size));
            row = readRow(report_.format, rest());
        }
        if (row.ok()) {
            follow(*row);
            take(row->bytes);
            return {};
        }
        unsound(row.error().code == Errc::kGap);
        return {};
    }
    void unsound(bool open)
    {
        const std::size_t end = rest().find('\n');
        const bool last = end == BytesView::npos;
        if (open && (last || !soundBehind(end + 1)) && !durableHere()) {
            halfEnd("the last row is incomplete");
            take(rest().size());
        } else {
            problem(
                Errc::kCorrupt,
                std::string("this row has an invalid checksum or syntax: it was edited or damaged")
                    + kRestore);
            take(last ? rest().size() : end + 1);
        }
        inFrame_ = false;
        resync_ = true;
    }
    // Is there a sound row behind one of the next line ends? In csv a key may hold line ends.
    bool soundBehind(std::size_t at) const
    {
        for (int lines = 0; lines < kLinesOfAKeyMax && at != 0; ++lines) {
            if (readRow(report_.format, rest().substr(at)).ok()) return true;
            at = rest().find('\n', at) + 1;
        }
        return false;
    }
    bool cut() const { return progress_ && report_.bytes < progress_->bytes; }
    bool durableHere() const { return progress_ && !cut() && position_ < progress_->bytes; }
    void halfEnd(const std::string& what)
    {
        inFrame_ = false;
        if (progress_ && report_.bytes == progress_->bytes) {
            // Only whole frames count as durable, so none can end half within the durable part.
            problem(Errc::kCorrupt,
                    what + " though it was durable: the file was changed" + kRestore);
            return;
        }
        problem(Errc::kGap, what
                                + ": the sink was killed or is still writing: ignore these "
                                  "lines; after a restart the sink truncates them and the engine "
                                  "resends them");
    }
    void follow(const SinkRow& row)
    {
        const FrameNo newest = newest_[row.shard];
        const bool begins = row.i == 1;
        const bool fits = inFrame_ ? row.shard == last_.shard && row.n == last_.n
                                         && row.of == last_.of && row.i == last_.i + 1
                                   : begins && row.n > newest;
        if (!fits && !resync_) {
            problem(Errc::kCorrupt,
                    "a valid row that is out of sequence (shard " + std::to_string(row.shard.value)
                        + ", n " + std::to_string(row.n) + ", " + std::to_string(row.i) + " of "
                        + std::to_string(row.of) + "): rows were removed, duplicated or inserted"
                        + kRestore);
        }
        ++report_.rows;
        resync_ = resync_ && row.i != row.of;
        inFrame_ = row.i != row.of;
        last_ = row;
        newest_[row.shard] = std::max(newest, row.n);
        if (inFrame_) return;
        ++report_.frames;
        if (!progress_ || position_ + row.bytes > progress_->bytes) return;
        durable_[row.shard] = newest_[row.shard];
    }
    // Compares the file with what its progress file says.
    void compare()
    {
        if (!progress_) return;
        if (report_.bytes < progress_->bytes) {
            problem(Errc::kGap,
                    "the file has " + std::to_string(report_.bytes) + " bytes where "
                        + std::to_string(progress_->bytes)
                        + " were durable: it was truncated or replaced" + kRestore,
                    false);
            return;
        }
        const Result<std::uint32_t> crc = sinkTailCrc(*file_, progress_->bytes);
        if (progress_->bytes > 0 && (!crc.ok() || *crc != progress_->tailCrc)) {
            problem(Errc::kCorrupt,
                    "the rows before offset " + std::to_string(progress_->bytes)
                        + " are not those that were durable: the file was changed" + kRestore,
                    false);
        }
        for (const SinkShard& shard : progress_->shards) {
            const auto it = durable_.find(shard.shard);
            const FrameNo durableN = it == durable_.end() ? 0 : it->second;
            if (durableN == shard.n) continue;
            if (durableN == 0 && progress_->rotations > 0) continue;  // it is in a closed file
            problem(Errc::kGap,
                    nameOf(shard.shard) + " ends with frame " + std::to_string(durableN)
                        + " where frame " + std::to_string(shard.n)
                        + " was durable: rows were removed" + kRestore,
                    false);
        }
    }

    std::unique_ptr<File> file_;
    std::string path_;
    const WorkWatch& watch_;
    SinkVerifyReport report_;
    std::optional<SinkProgress> progress_;
    Bytes window_;
    std::size_t used_ = 0;        // bytes of window_ that are checked
    std::uint64_t position_ = 0;  // of the next unread byte in the file
    std::uint64_t line_ = 1;
    SinkRow last_;
    bool inFrame_ = false;  // more rows of last_'s frame must follow
    bool resync_ = false;   // after an unsound row: order counts again from the next frame on
    std::map<ShardId, FrameNo> newest_, durable_;
};

}  // namespace

Result<SinkVerifyReport> verifySinkFile(Disk& disk, const std::string& path, const WorkWatch& watch)
{
    return Verifier(path, watch).run(disk);
}

}  // namespace foreshard
