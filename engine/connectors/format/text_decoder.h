#pragma once
// TextDecoder makes UTF-8 text with line feeds of the bytes of a source, and tells from the first
// ones what that takes: decompression, another encoding, carriage returns as line ends. What is no
// character of its encoding becomes the byte FF, which is none of UTF-8 either. Pure.
#include "engine/connectors/format/decompressor.h"

#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class TextDecoder {
public:
    struct Options {
        std::string encoding;  // a byte order mark says better
        // Zeros in front are left out: a writer goes on at its old place in a file that was cut.
        bool skipsHole = false;
    };
    explicit TextDecoder(Options options) : options_(std::move(options)) {}

    // REQUIRES: the last take() gave nothing.
    void give(BytesView bytes) { raw_.erase(0, std::exchange(used_, 0)).append(bytes); }
    // Some more text; empty: more bytes are needed. `last`: none will come. kInvalid: see
    // Decompressor; an unknown encoding.
    Result<Bytes> take(bool last);
    std::size_t bytesWaiting() const { return raw_.size() - used_; }
    // It is known by now that the text is the bytes, and all that was given is taken.
    bool isPlain() const { return returns_ == false && !decompressor_ && !converter_ && !hole_; }
    // The bytes so far could be a whole file: they do not end inside compressed data.
    bool mayBeComplete() const { return !decompressor_ || decompressor_->isComplete(); }
    // It holds the first line back, until that ends or is known to be the last.
    bool awaitsFirstLineEnd() const { return !returns_.has_value(); }

private:
    Result<Bytes> decompress(bool last);
    Result<Bytes> transcode(Bytes bytes, bool last);
    Status chooseEncoding();
    Bytes endLines(Bytes text, bool last);

    Options options_;
    Bytes raw_;
    std::size_t used_ = 0;
    bool sniffed_ = false;
    std::unique_ptr<Decompressor> decompressor_;
    bool hole_ = false;
    Bytes encoded_;         // the head, or the beginning of a character
    std::size_t unit_ = 0;  // bytes of the encoding's shortest character; 0: not known yet
    std::shared_ptr<void> converter_;
    Bytes head_;                   // until returns_ is known
    std::optional<bool> returns_;  // lines end with carriage returns alone
};

}  // namespace foreshard
