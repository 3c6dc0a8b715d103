#pragma once
// The second copy of an edge's buffer boxes, as the edge sees it; engine/cluster/replica keeps one
// in NATS JetStream. Called on the edge's strand; no call waits for the copy.
#include "engine/common/base/result.h"
#include "engine/storage/box/box_frame.h"
#include "engine/common/model/status/source_snapshot.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct BlockRecipe;

// A file of the data directory that a source needs beside its cursor to go on (source/FORMAT.md).
struct SourceAid {
    std::string name;
    SharedBytes bytes;

    static bool isNumbered(std::string_view name, std::string_view stem)
    {
        return name.starts_with(stem)
               && name.find_first_not_of("0123456789", stem.size()) == std::string_view::npos;
    }
    // Each source has 16, and a cursor names one of its two newest.
    static bool isLedger(std::string_view name) { return isNumbered(name, "source.files."); }
    static bool isOne(std::string_view name)
    {
        return name == "source.prefix" || name == "source.fingerprint" || name == "source.skipped"
               || isLedger(name) || isNumbered(name, "source.prefix.")
               || isNumbered(name, "source.skipped.");
    }
};

struct ReplicaBatch {
    std::uint64_t batch = 0;
    std::vector<SealedFrame> frames;    // in the order of their parts
    std::vector<SourceAid> files = {};  // written since the batch before
    std::shared_ptr<const BlockRecipe> recipe = {};  // for makeCut(); may be null
};

class BoxReplica {
public:
    // The newest batch that the copy has, with all before it; or why it will never have another:
    // kStale, when a later leader has taken over. Called on any thread; must not call back.
    using Heard = std::function<void(const Result<std::uint64_t>&)>;
    struct Retention {
        std::uint64_t keepFrom = 1;   // no successor needs an older batch
        std::uint64_t wholeFrom = 1;  // of older ones the boxes have lost parts; >= keepFrom
        friend bool operator==(const Retention&, const Retention&) = default;
    };
    struct Sight {
        std::string keeper;   // "NATS JetStream 2.9.10 with 3 replicas"
        std::string caveat;   // a sentence on what its word is worth
        std::string trouble;  // why it cannot be written now; empty: it can
        std::vector<ReplicaNews> news;
    };

    virtual ~BoxReplica() = default;
    // `pushed`: the cursors are those of producers.
    virtual void begin(Heard heard, bool pushed) = 0;
    // When it returns, `heard` is not called any more.
    virtual void end() = 0;
    // Kept in memory until the copy has it: the caller bounds how much that is. REQUIRES: it
    // follows the newest one.
    virtual void publish(ReplicaBatch batch) = 0;
    virtual void retain(Retention retention) = 0;
    // Adds to the news, and to the log.
    virtual void say(const std::string& text) = 0;
    virtual Sight sight() const = 0;
};

}  // namespace foreshard
