#pragma once
// The messages of a logical replication stream with pgoutput's protocol version 1. See "Streaming
// Replication Protocol" and "Logical Replication Message Formats" in PostgreSQL's manual. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <variant>
#include <vector>

namespace foreshard::cdc {

using Lsn = std::uint64_t;

struct TupleValue {
    enum class Kind : char {
        kNull = 'n',
        kUnchanged = 'u',  // a TOAST value that the update has not logged
        kText = 't'
    };
    Kind kind = Kind::kNull;
    BytesView text = {};
};
using Tuple = std::vector<TupleValue>;

struct Keepalive {
    Lsn sent = 0;  // every earlier commit has been sent
    bool wantsReply = false;
};
struct Begin {
    Lsn commit = 0;
    std::int64_t timeMs = 0;  // since 1970
    std::uint32_t xid = 0;    // 0: a snapshot
    friend bool operator==(const Begin&, const Begin&) = default;
};
struct Commit {
    Lsn end = 0;
};
struct Relation {
    struct Column {
        std::string name;
        std::uint32_t type = 0;
        bool isIdentity = false;
    };
    std::uint32_t oid = 0;
    std::vector<Column> columns = {};
};
struct Change {
    char op = 'c';  // c, u or d, as in Debezium
    std::uint32_t oid = 0;
    Tuple before = {};  // empty if it was not sent
    Tuple after = {};
};
struct Truncate {
    std::vector<std::uint32_t> oids;
};
// The first alternative stands for the messages about origins and types.
using StreamMessage =
    std::variant<std::monostate, Keepalive, Begin, Commit, Relation, Change, Truncate>;

// Parses the payload of one CopyData message, to which the tuples then point. kCorrupt.
Result<StreamMessage> parseStreamMessage(BytesView data);
Error invalidStream(const std::string& cause);
// The server releases the WAL before `flushed`, unless that is 0.
Bytes statusUpdate(Lsn received, Lsn flushed, bool wantsReply);

// As in 16/B374D848. An invalid text is 0.
std::string lsnText(Lsn lsn);
Lsn parseLsn(BytesView text);

}  // namespace foreshard::cdc
