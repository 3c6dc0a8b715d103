#include "engine/connectors/postgres/pgoutput.h"

#include "engine/common/wire/little_endian.h"

#include <array>
#include <charconv>
#include <cstdio>

namespace foreshard::cdc {
namespace {

class MessageParser {
public:
    explicit MessageParser(BytesView data) : in_(data) {}

    bool isValid() const { return isValid_ && in_.ok() && in_.rest().empty(); }

    StreamMessage message()
    {
        const char kind = tag();
        const Lsn lsn = int64();
        int64();
        if (kind == 'k') return Keepalive{lsn, tag() != 0};
        expect(kind == 'w');
        int64();
        return payload(tag());
    }

private:
    char tag() { return in_.take<char>(); }
    std::uint16_t int16() { return __builtin_bswap16(in_.take<std::uint16_t>()); }
    std::uint32_t int32() { return __builtin_bswap32(in_.take<std::uint32_t>()); }
    std::uint64_t int64() { return __builtin_bswap64(in_.take<std::uint64_t>()); }
    void expect(bool condition) { isValid_ = isValid_ && condition; }

    BytesView name()
    {
        const BytesView text = in_.takeBytes(in_.rest().find('\0'));
        tag();
        return text;
    }

    StreamMessage payload(char kind)
    {
        if (kind == 'B') return begin();
        if (kind == 'C') return commit();
        if (kind == 'R') return relation();
        if (kind == 'I') return change('c');
        if (kind == 'U') return change('u');
        if (kind == 'D') return change('d');
        if (kind == 'T') return truncate();
        expect(kind == 'O' || kind == 'Y');
        in_.takeBytes(in_.rest().size());
        return {};
    }

    Begin begin()
    {
        constexpr std::int64_t kYear2000Ms = 946'684'800'000;
        return {int64(), static_cast<std::int64_t>(int64()) / 1000 + kYear2000Ms, int32()};
    }

    Commit commit()
    {
        in_.takeBytes(1 + sizeof(Lsn));  // flags, and the LSN that Begin has announced
        const Commit out{int64()};
        int64();  // the time
        return out;
    }

    Relation relation()
    {
        Relation out{int32()};
        name();  // of the schema
        name();
        tag();  // the kind of replica identity
        for (std::size_t left = int16(); left > 0 && in_.ok(); --left) {
            const bool isIdentity = tag() != 0;
            out.columns.push_back({std::string(name()), int32(), isIdentity});
            int32();  // the type's modifier
        }
        return out;
    }

    Change change(char op)
    {
        Change out{op, int32()};
        char part = tag();
        if (op != 'c' && (part == 'K' || part == 'O')) {
            out.before = tuple();
            if (op == 'd') return out;
            part = tag();
        }
        expect(op != 'd' && part == 'N');
        out.after = tuple();
        return out;
    }

    Tuple tuple()
    {
        using Kind = TupleValue::Kind;
        Tuple values(int16());
        for (TupleValue& value : values) {
            value.kind = static_cast<Kind>(tag());
            if (value.kind == Kind::kText)
                value.text = in_.takeBytes(int32());
            else
                expect(value.kind == Kind::kNull || value.kind == Kind::kUnchanged);
            if (!isValid_) break;
        }
        return values;
    }

    Truncate truncate()
    {
        Truncate out;
        const std::size_t count = int32();
        tag();  // CASCADE and RESTART IDENTITY
        while (out.oids.size() < count && in_.ok())
            out.oids.push_back(int32());
        return out;
    }

    NumberReader in_;
    bool isValid_ = true;
};

}  // namespace

Result<StreamMessage> parseStreamMessage(BytesView data)
{
    MessageParser parser(data);
    StreamMessage message = parser.message();
    if (!parser.isValid()) return invalidStream("a message is malformed or of an unknown kind");
    return message;
}

Error invalidStream(const std::string& cause)
{
    return Error{Errc::kCorrupt, "the replication stream is invalid: " + cause}.withAdvice(
        "connect directly to PostgreSQL, without a proxy");
}

Bytes statusUpdate(Lsn received, Lsn flushed, bool wantsReply)
{
    Bytes out = "r";
    // The last two are the applied position and the client's clock.
    for (const Lsn number : {received, flushed, flushed, Lsn{0}})
        appendNumber(out, __builtin_bswap64(number));
    out.push_back(wantsReply ? '\1' : '\0');
    return out;
}

std::string lsnText(Lsn lsn)
{
    std::array<char, 20> text{};
    static_cast<void>(std::snprintf(text.data(), text.size(), "%X/%X",
                                    static_cast<unsigned>(lsn >> 32U), static_cast<unsigned>(lsn)));
    return text.data();
}

Lsn parseLsn(BytesView text)
{
    std::uint32_t high = 0;
    std::uint32_t low = 0;
    const char* const slash = std::from_chars(text.begin(), text.end(), high, 16).ptr;
    if (slash == text.end() || *slash != '/') return 0;
    std::from_chars(slash + 1, text.end(), low, 16);
    return Lsn{high} << 32U | low;
}

}  // namespace foreshard::cdc
