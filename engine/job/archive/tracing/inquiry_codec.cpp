#include "engine/job/archive/tracing/inquiry_codec.h"

#include "engine/common/wire/varint.h"

#include <optional>

namespace foreshard {
namespace {

constexpr std::uint64_t kInquiryVersion = 1;

// The same calls write a value, or read it if there is a reader.
struct InquiryStream {
    std::optional<NumberReader> reader = {};
    Bytes written = {};
    bool isValid = true;
    std::uint64_t itemsLeft = 20'000;

    std::uint64_t number(std::uint64_t value)
    {
        if (reader) return takeVarint(*reader);
        appendVarint(written, value);
        return value;
    }
    template <class... T>
    void all(T&... values)
    {
        (one(values), ...);
    }
    template <class T>
    void one(T& value)
    {
        const std::uint64_t read = number(static_cast<std::uint64_t>(value));
        if constexpr (std::is_enum_v<T>) isValid = isValid && read < kNames<T>.size();
        value = static_cast<T>(read);
    }
    void one(std::string& text)
    {
        const std::uint64_t size = number(text.size());
        reader ? text.assign(reader->takeBytes(size)) : written.append(text);
    }
    template <class T>
    void one(std::vector<T>& list)
    {
        const std::uint64_t size = number(list.size());
        isValid = isValid && size <= itemsLeft;
        list.resize(isValid ? size : 0);
        itemsLeft -= list.size();
        for (T& item : list)
            one(item);
    }
    void one(Inquiry& m)
    {
        all(m.kind, m.text, m.stage, m.input, m.values, m.origins, m.batch, m.partition, m.usesLog);
    }
    void one(TraceStep& m)
    {
        all(m.stage, m.fate, m.table, m.place, m.rows, m.output, m.alike, m.dueMs, m.offset,
            m.shard.value, m.box.value, m.frame, m.checkpoint.value, m.wallMs);
    }
    void one(ListedRow& m) { all(m.text, m.place, m.reason, m.timeMs, m.watermarkMs); }
    void one(Findings& m) { all(m.steps, m.leads, m.rank, m.rows, m.lateByMs, m.hasLog, m.notes); }
};

template <class T>
Bytes encodeVersioned(T value)
{
    InquiryStream stream;
    stream.number(kInquiryVersion);
    stream.one(value);
    return stream.written;
}

template <class T>
Result<T> decodeVersioned(BytesView bytes)
{
    InquiryStream stream{NumberReader(bytes)};
    stream.isValid = stream.number(0) == kInquiryVersion;
    T value;
    stream.one(value);
    if (stream.isValid && stream.reader->ok() && stream.reader->rest().empty()) return value;
    return Error{Errc::kUnsupported,
                 "cannot search for rows: the engine has another version than the console: upgrade "
                 "the older one"};
}

}  // namespace

Bytes encodeInquiry(Inquiry inquiry) { return encodeVersioned(std::move(inquiry)); }
Bytes encodeFindings(Findings findings) { return encodeVersioned(std::move(findings)); }
Result<Inquiry> decodeInquiry(BytesView bytes) { return decodeVersioned<Inquiry>(bytes); }
Result<Findings> decodeFindings(BytesView bytes) { return decodeVersioned<Findings>(bytes); }

}  // namespace foreshard
