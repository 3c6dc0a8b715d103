#pragma once
// Follower makes the local boxes what a commit mark says: it cuts what was never committed, repairs
// what is damaged, and fetches what is missing. Errors as Streams and the disk; kGap: no copy has
// something, and the other machines were asked for it. Every call may be repeated. One thread at a
// time; what it is given outlives it.
#include "engine/cluster/replica/batch_reader.h"
#include "engine/cluster/replica/box_files.h"
#include "engine/cluster/replica/local_copy.h"

#include <set>

namespace foreshard::replica {

class Follower {
public:
    Follower(Context& context, Streams& streams, Terms terms)
        : context_(context),
          streams_(streams),
          reader_(streams),
          local_(context),
          terms_(std::move(terms))
    {
    }

    // Afterwards the boxes are open and sound, and their batches are those of terms(). They may end
    // before the mark, or behind it.
    Status settle(const Mark& mark, const GoOn& goOn);
    // Up to the mark, with the source's files. kNotFound: only these are missing. REQUIRES:
    // settle() of this mark or of one with the same batches.
    Status catchUp(const Mark& mark, const GoOn& goOn);
    // Reads sealed segments that were not read yet, newest first, until `bytes` are; says how many
    // it were. The next settle() repairs what is found. REQUIRES: the boxes are open.
    Result<std::uint64_t> scrub(std::uint64_t bytes);
    void scrubAgain() { scrubbed_.clear(); }

    const Terms& terms() const { return terms_; }
    Status setTerms(const Terms& terms);
    LocalCopy& local() { return local_; }

private:
    Status findFault(const Mark& mark);
    Status repair(const Mark& mark, const Error& fault, const GoOn& goOn);
    // Sees to it that JetStream has these batches, before they are cut off here.
    Status rescue(std::uint64_t first, std::uint64_t last, const Mark& mark, const GoOn& goOn);
    Status checkOurs(const Mark& mark) const;
    // In words, what the batches behind `kept` hold.
    Result<std::string> nameTail(std::uint64_t kept, std::uint64_t newest, const Mark& mark);
    Error gapAt(std::uint64_t batch, std::optional<Offset> firstOffset, const Mark& mark);
    Status fetchAids(const Mark& mark);

    Context& context_;
    Streams& streams_;
    BatchReader reader_;
    LocalCopy local_;
    Terms terms_;
    std::optional<Error> damage_;
    std::set<std::pair<BoxId, std::uint64_t>> scrubbed_;
    std::uint64_t aids_ = 0;  // the bundle that is on the disk
    bool settledOnce_ = false;
};

}  // namespace foreshard::replica
