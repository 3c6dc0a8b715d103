#pragma once
// Follows a source record through the frames of a pipeline's stages, for `locate`.
#include "engine/common/model/command.h"
#include "engine/job/archive/archive.h"
#include "engine/job/archive/tracing/row_trail.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

// A hit without records.
LocateHit hitOfFrame(const FrameEntry& frame, const Archive& archive, const ManifestCore& manifest);

class StageSearch {
public:
    static constexpr std::size_t kRowsFollowedMax = 64;  // of each stage

    // Borrows all of them.
    StageSearch(const sql::Plan& plan, const Archive& archive, const ControlState& known,
                WorkCount& work)
        : plan_(plan), archive_(archive), known_(known), work_(work)
    {
    }

    // Appends the hits in order of stages, and the outcome to the message. `batch` has the record.
    // If `what` names a partition, the reply has the trails of the rows that enter a shuffle.
    Status follow(const LocateCommand& what, std::uint64_t batch, CommandReply& reply);
    // The same for the rows that other partitions have sent, which `what.trails` describes.
    Status resume(const LocateCommand& what, CommandReply& reply);
    // Finds the rows of a key, written as values between commas, in every stage with such a key.
    Status findKey(const std::string& key, std::size_t hitsMax, CommandReply& reply);

private:
    using Trails = std::vector<RowTrail>;

    // Returns the names of the stages that were reached.
    Result<std::string> search(const Trails& ofSource, std::uint64_t batch, CommandReply& reply);
    Trails trailsInto(const sql::StageInput& input, const sql::Stage& stage);
    void searchFrame(const FrameEntry& entry, const std::vector<Trails>& wanted,
                     std::vector<LocateHit>& hits);
    // `columns` are the key's in each input. Returns the number of rows.
    Result<std::uint64_t> addHitsOfKey(std::uint32_t stage,
                                       const std::vector<sql::ColumnList>& columns,
                                       const sql::RowBatch& key, std::size_t hitsMax,
                                       std::vector<LocateHit>& hits);
    // Nothing: the frame has no row of this key.
    std::optional<LocateHit> hitOfKey(const FrameEntry& entry, std::uint32_t stage,
                                      const std::vector<sql::ColumnList>& columns,
                                      BytesView packedKey);
    std::string takerOf(std::uint32_t stage, sql::RowBatch key) const;
    void note(const std::string& text);

    const sql::Plan& plan_;
    const Archive& archive_;
    const ControlState& known_;
    WorkCount& work_;
    std::vector<Trails> emitted_;             // by stage; the last is being searched
    std::map<std::size_t, Trails> received_;  // by the stage that has sent them
    bool crossesShuffles_ = false;
    std::string notes_;
};

}  // namespace foreshard
