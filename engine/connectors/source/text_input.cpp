#include "engine/connectors/source/text_input.h"

#include "engine/common/env/written_file.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kReadBytes = 64U << 10U;
constexpr std::size_t kKeptBytes = 64U << 10U;  // at the start, and in front of the last read
constexpr std::size_t kOverlapBytes = 512;

}  // namespace

TextInput::TextInput(std::unique_ptr<Input> input, TextDecoder::Options options, bool final)
    : input_(std::move(input)),
      options_(std::move(options)),
      final_(final),
      pass_{TextDecoder(options_)}
{
}

Result<Input::Chunk> TextInput::read(std::uint64_t position, std::size_t lengthMax)
{
    if (!seekable()) return readPipe(lengthMax);
    if (isPlain()) return input_->read(position, lengthMax);
    FS_TRY(const bool changed, startsOver());
    if (!changed && position < pass_.begin) {
        if (position + lengthMax <= pass_.head.size())
            return Chunk{pass_.head.substr(position, lengthMax)};
        pass_ = {TextDecoder(options_)};
    }
    for (bool more = true;
         more && !isPlain() && pass_.begin + pass_.text.size() < position + lengthMax;) {
        const std::size_t passed =
            std::min<std::uint64_t>(position - pass_.begin, pass_.text.size());
        if (passed > kKeptBytes) {
            pass_.text.erase(0, passed - kKeptBytes);
            pass_.begin += passed - kKeptBytes;
        }
        FS_TRY(more, decodeMore(kReadBytes));
    }
    if (isPlain() || (wasRead_ && pass_.head.empty())) return input_->read(position, lengthMax);
    Chunk chunk{pass_.text.substr(
        std::min<std::uint64_t>(position - pass_.begin, pass_.text.size()), lengthMax)};
    chunk.end = pass_.atEnd && chunk.data.size() < lengthMax;
    return chunk;
}

bool TextInput::isAbandoned() const
{
    auto* const file = dynamic_cast<WrittenFile*>(input_.get());
    return file != nullptr && pass_.decoder.mayBeComplete() && file->isAbandoned();
}

std::uint64_t TextInput::placeOf(std::uint64_t position) const
{
    if (isPlain() || !seekable()) return position;
    const std::uint64_t made =
        std::max<std::uint64_t>({1, position, pass_.begin + pass_.text.size()});
    const double share = static_cast<double>(position) / static_cast<double>(made);
    return static_cast<std::uint64_t>(
        share * static_cast<double>(pass_.read - pass_.decoder.bytesWaiting()));
}

Result<Input::Chunk> TextInput::readPipe(std::size_t lengthMax)
{
    if (isPlain() && pass_.text.empty()) return input_->read(0, lengthMax);
    for (bool more = true; more && pass_.text.empty();) {
        FS_TRY(more, decodeMore(lengthMax));
    }
    Chunk chunk{pass_.text.substr(0, lengthMax), pass_.atEnd && pass_.text.empty()};
    pass_.text.erase(0, lengthMax);
    return chunk;
}

Result<bool> TextInput::startsOver()
{
    const std::size_t known = pass_.lastRead.size();
    FS_TRY(const Bytes again, readExactly(*input_, pass_.read - known, known));
    if (again == pass_.lastRead) return false;
    pass_ = {TextDecoder(options_)};
    return true;
}

Result<bool> TextInput::decodeMore(std::size_t lengthMax)
{
    const bool isOneLine = pass_.atEnd && pass_.read > 0 && pass_.decoder.awaitsFirstLineEnd();
    FS_TRY(const Bytes text,
           pass_.decoder.take((final_ && pass_.atEnd) || (isOneLine && isAbandoned())));
    if (!isPlain()) pass_.head.append(text, 0, kKeptBytes - pass_.head.size());
    if (!isPlain() || !seekable()) pass_.text += text;
    if (!text.empty()) return true;
    if (final_ && pass_.atEnd) return false;
    FS_TRY(const Chunk chunk, input_->read(pass_.read, lengthMax));
    FS_TRY(const bool changed, startsOver());
    if (changed) return true;
    pass_.decoder.give(chunk.data);
    pass_.read += chunk.data.size();
    pass_.atEnd = chunk.end;
    if (seekable()) {
        pass_.lastRead += chunk.data;
        pass_.lastRead.erase(
            0, pass_.lastRead.size() - std::min(pass_.lastRead.size(), kOverlapBytes));
    }
    return !chunk.data.empty() || (final_ && chunk.end);
}

Result<Bytes> readExactly(Input& input, std::uint64_t position, std::uint64_t length)
{
    Bytes bytes;
    while (bytes.size() < length) {
        FS_TRY(
            const Input::Chunk chunk,
            input.read(position + bytes.size(), static_cast<std::size_t>(length) - bytes.size()));
        if (chunk.data.empty()) break;
        bytes += chunk.data;
    }
    return bytes;
}

}  // namespace foreshard
