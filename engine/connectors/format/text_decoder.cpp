#include "engine/connectors/format/text_decoder.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/text_check.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cerrno>
#include <iconv.h>

namespace foreshard {
namespace {

// Two of them without a line feed say how lines end.
bool hasReturnsAlone(BytesView head, bool last)
{
    head = head.substr(0, kTextHeadBytes);
    const std::size_t first = head.find('\r');
    if (first == BytesView::npos || head.find('\n') != BytesView::npos) return false;
    return last ? first + 1 < head.size() : head.rfind('\r') > first + 1;
}

}  // namespace

Result<Bytes> TextDecoder::take(bool last)
{
    while (true) {
        FS_TRY(Bytes bytes, decompress(last));
        const bool usedUp = bytes.empty();
        FS_TRY(Bytes text, transcode(std::move(bytes), last && usedUp));
        text = endLines(std::move(text), last && usedUp);
        if (usedUp || !text.empty()) return text;
    }
}

Result<Bytes> TextDecoder::decompress(bool last)
{
    if (!sniffed_) {
        if (!last && raw_.size() < Decompressor::kMagicBytes && !headIsEnough(raw_)) return Bytes{};
        sniffed_ = true;
        decompressor_ = Decompressor::of(raw_);
    }
    if (!decompressor_) return std::exchange(raw_, {});
    BytesView rest = BytesView(raw_).substr(used_);
    Result<Bytes> bytes = decompressor_->next(rest, last);
    used_ = raw_.size() - rest.size();
    return bytes;
}

Status TextDecoder::chooseEncoding()
{
    std::string name = wideEncodingOf(encoded_);
    unit_ = name.empty() ? 1 : name.starts_with("UTF-16") ? 2 : 4;
    if (name.empty() && !encoded_.starts_with(kByteOrderMark)) name = options_.encoding;
    if (name.empty() || name == "UTF-8" || name == "utf-8") return {};
    const iconv_t converter =
        iconv_open("UTF-8", name == "latin-1" || name == "Latin-1" ? "latin1" : name.c_str());
    if (reinterpret_cast<std::intptr_t>(converter) == -1)
        return Error{Errc::kInvalid,
                     "--encoding " + printable(name)
                         + ": unknown encoding: use a name from `iconv -l`, such as latin1"};
    converter_.reset(converter, iconv_close);
    return {};
}

Result<Bytes> TextDecoder::transcode(Bytes bytes, bool last)
{
    if (unit_ != 0 && !converter_) return bytes;
    encoded_ += bytes;
    if (unit_ == 0) {
        hole_ = hole_ || (options_.skipsHole && encoded_.starts_with(BytesView("\0\0\0\0", 4)));
        if (hole_) encoded_.erase(0, encoded_.find_first_not_of('\0'));
        if (!last && !headIsEnough(encoded_) && !hasReturnsAlone(encoded_, false)) return Bytes{};
        FS_TRY_STATUS(chooseEncoding());
        if (!converter_) return std::exchange(encoded_, {});
    }
    Bytes text;
    char room[4096];
    char* from = encoded_.data();
    for (std::size_t left = encoded_.size(); left > 0;) {
        char* to = room;
        std::size_t free = sizeof room;
        const int fault = iconv(converter_.get(), &from, &left, &to, &free) == SIZE_MAX ? errno : 0;
        text.append(room, to);
        if (fault == EINVAL && !last) break;
        if (fault == 0 || fault == E2BIG) continue;
        text += '\xFF';
        from += std::min(unit_, left);
        left -= std::min(unit_, left);
    }
    // Some encodings hold a letter back, for an accent that may follow.
    char* to = room;
    std::size_t free = sizeof room;
    if (last) iconv(converter_.get(), nullptr, nullptr, &to, &free);
    text.append(room, to);
    encoded_.erase(0, static_cast<std::size_t>(from - encoded_.data()));
    return text;
}

Bytes TextDecoder::endLines(Bytes text, bool last)
{
    if (!returns_) {
        head_ += text;
        const bool enough = last || headIsEnough(head_);
        const bool alone = hasReturnsAlone(head_, enough);
        if (!alone && !enough) return {};
        returns_ = alone;
        text = std::exchange(head_, {});
    }
    if (*returns_) std::replace(text.begin(), text.end(), '\r', '\n');
    return text;
}

}  // namespace foreshard
