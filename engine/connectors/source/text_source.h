#pragma once
// TextSource is one file or pipe and the parser for it. How it goes on, and what it compares then:
// source.h.
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/pipe_resume.h"
#include "engine/connectors/source/source.h"
#include "engine/connectors/source/text_input.h"

namespace foreshard {

class TextSource final : public Source {
public:
    struct Options {
        std::string uri;
        double ratePerSecond = 0;
        bool finishAtEnd = false;
        // Of a FIFO: it does not end with its writer, and all that comes is new.
        bool writersChange = false;
    };
    struct Parts : Options {
        std::unique_ptr<TextInput> input;
        std::unique_ptr<RecordParser> parser;
        std::optional<PipeResume> pipe = {};  // standard input, until it has been resumed
        Bytes header = {};
        Bytes overlap = {};           // the last bytes taken from a file
        bool insideLongLine = false;  // the stored stream ends inside a line over the limit
    };

    static Result<std::unique_ptr<TextSource>> open(Options options,
                                                    std::unique_ptr<TextInput> input,
                                                    std::unique_ptr<RecordParser> parser,
                                                    const SourcePosition& resumeAt,
                                                    StoredStream* stored);

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return parts_.uri; }
    std::uint64_t openRowLine() const override { return parts_.parser->openRowLine(); }
    bool replayable() const override { return parts_.input->seekable(); }
    bool comparable() const override { return true; }
    bool continues() const override { return continues_; }

    // As read(), for who has a pace of his own and knows where the file's path leads.
    Result<Batch> take(std::size_t bytesMax, std::size_t recordsMax, Instant now);
    // The last read has taken every whole record that was there.
    bool caughtUp() const { return caughtUp_; }
    // A quote has been open for seconds, and no record has come since.
    bool hasStalled(Instant now) const { return openRowLine() != 0 && now - movedAt_ >= 2s; }
    // True for a file that may have been cut inside a row, which must not count as complete.
    void keepUnendedLine(bool keeps) { keepsUnendedLine_ = keeps; }
    // The file still has the bytes that were read last.
    bool holdsItsPlace();
    TextInput& input() { return *parts_.input; }
    RecordParser& parser() { return *parts_.parser; }

private:
    struct Found {
        Input::Chunk chunk;
        std::size_t known = 0;  // its first bytes, which lie in front of the position
    };
    explicit TextSource(Parts parts) : parts_(std::move(parts)), pacer_(parts_.ratePerSecond) {}
    std::uint64_t bytesFed() const
    {
        return parts_.parser->position().byte + parts_.parser->pendingBytes();
    }
    bool hasGrown();
    Status readMore(std::size_t bytesMax, std::size_t recordsMax, ParsedBatch& out);
    // Reads on from `position`, and checks that the bytes in front of it are still the same.
    Result<Found> readBehind(std::uint64_t position, std::size_t bytesMax);
    Status lookForAnother(Instant now);
    SourceSight sight();

    Parts parts_;
    Pacer pacer_;
    bool waiting_ = false;  // for a file to grow
    bool caughtUp_ = false;
    bool keepsUnendedLine_ = false;
    Instant grewAt_;
    Instant movedAt_;  // the position
    Instant longRowSince_;
    Instant nextLook_;
    std::optional<Instant> movedSince_;
    bool ended_ = false;      // no byte will follow
    bool continues_ = false;  // standard input, behind what is stored
};

}  // namespace foreshard
