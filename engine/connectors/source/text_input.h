#pragma once
// TextInput is an Input as the text that it holds (text_decoder.h): positions count bytes of that
// text. Plain text is passed through. Of anything else the beginning and the newest part are kept;
// to read in between, a file is decoded from its start again. One thread at a time.
#include "engine/common/env/env.h"
#include "engine/connectors/format/text_decoder.h"

#include <memory>

namespace foreshard {

class TextInput final : public Input {
public:
    // `final`: nothing will come behind the end of `input`.
    TextInput(std::unique_ptr<Input> input, TextDecoder::Options options, bool final);

    Result<Chunk> read(std::uint64_t position, std::size_t lengthMax) override;
    bool seekable() const override { return input_->seekable(); }
    bool moved() override { return input_->moved(); }
    // Of the file, not of its text.
    std::uint64_t size() override { return input_->size(); }
    // About where the file has this position, which was read lately.
    std::uint64_t placeOf(std::uint64_t position) const;
    bool isPlain() const { return pass_.decoder.isPlain(); }
    // An earlier run has read of it: a file too short to tell what it is counts as plain text.
    void wasRead() { wasRead_ = true; }
    // See WrittenFile. Call it after a read has reached the end.
    bool isAbandoned() const;

private:
    // One way through the input.
    struct Pass {
        TextDecoder decoder;
        std::uint64_t read = 0;  // bytes of the input
        Bytes lastRead = {};     // by which a file that was cut or rewritten is noticed
        bool atEnd = false;
        Bytes head = {};
        std::uint64_t begin = 0;  // of `text`
        Bytes text = {};
    };
    // Forgets all of a file that holds something else where it was read last.
    Result<bool> startsOver();
    // False: there is no more for now.
    Result<bool> decodeMore(std::size_t lengthMax);
    Result<Chunk> readPipe(std::size_t lengthMax);

    std::unique_ptr<Input> input_;
    TextDecoder::Options options_;
    bool final_;
    bool wasRead_ = false;
    Pass pass_;
};

// Fewer bytes only where the input has no more for now.
Result<Bytes> readExactly(Input& input, std::uint64_t position, std::uint64_t length);

}  // namespace foreshard
