#pragma once
// The messages between ViewReplicas and ViewFeed; see FORMAT.md. Pure.
#include "engine/common/base/bytes.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

struct ViewMessage {
    // A reply has the kind of its request, or for kRows also kIdle or kFailed.
    enum class Kind : std::uint8_t {
        kViews,
        kStatus,
        kRows,
        kIdle,
        kFailed,
        kSync,    // asks which reply has all that the engine has computed so far
        kOmitted  // not asked for: `number` rows with an error, and `bytesMax` late rows
    };
    Kind kind = Kind::kViews;
    std::uint64_t reader = 0;   // chosen by the sender of the request
    std::uint64_t session = 0;  // chosen by the feed; a session begins with all rows of the view
    std::uint64_t number = 0;   // of a reply in its session; a request names the next one
    Bytes body = {};
    std::uint64_t bytesMax = 0;  // of the state that the feed may load; of kSync: its number
    bool commits = false;        // the rows so far are a state of the view
};

Bytes encodeViewMessage(const ViewMessage& message);
std::optional<ViewMessage> decodeViewMessage(BytesView bytes);

// The name, columns, key and order. Equal bytes identify a view.
Bytes encodeView(const sql::Output& view);
// Follows the last view. Takes the result of viewDefinitionsIn().
Bytes encodeViewDefinitions(const sql::Options& definitions);
// Reads concatenated views, up to the first invalid one. A definition becomes the option "query".
std::vector<sql::Output> decodeViews(BytesView bytes);

}  // namespace foreshard
