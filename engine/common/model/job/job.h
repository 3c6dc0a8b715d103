#pragma once
// A Job is what is done with a stream: its operators with their parameters, and the fields that
// they need of a record. It follows from the StreamSchema alone. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/job/aggregates.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/job/time_limits.h"
#include "engine/common/model/job/window_alignment.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class OperatorKind : std::uint8_t {
    kAggregate,  // distinct, too, and topk of the keys
    kWindow,     // tumbling or sliding
    kSession,
    kTopRecords,
    kDedup,
    kJoin,
    kLua,
    kPlugin,
    kPipeline  // its code is a sql::Plan; always the only operator of its job
};

// A field that an operator puts out as it is written.
struct SelectedField {
    static constexpr std::size_t kWholeRecord = SIZE_MAX;

    std::string column;
    std::size_t text = kWholeRecord;  // index into Job::fields.texts
    std::uint8_t source = 0;          // of a join
};

// Which keys are NULL, and so match nothing.
enum class NullKeys : std::uint8_t {
    kNone,  // the job has the rules of data format 2
    kEmpty,
    kWithEmptyPart
};

struct JoinTerms {
    bool left = false;   // unmatched records of the first source are emitted
    bool right = false;  // and those of the second
    // The second record is at most this much earlier or later. spanMs is the larger bound.
    std::int64_t beforeMs = 0;
    std::int64_t afterMs = 0;

    friend bool operator==(const JoinTerms&, const JoinTerms&) = default;
};

struct OperatorPlan {
    std::string name;
    std::string text;  // as given, without the name
    OperatorKind kind = OperatorKind::kAggregate;
    // Its own calls, over the fields of the whole job.
    AggregateList aggregates;
    std::int64_t spanMs = 0;    // size, gap or within; 0: it does not go by event time
    std::int64_t everyMs = 0;   // between the starts of two windows
    WindowAlignment alignment;  // where it has months, spanMs and everyMs count 31 days for each
    std::int64_t latenessMs = 0;
    std::int64_t earlyMs = 0;        // 0: no early results
    std::int64_t keepMs = kNeverMs;  // final rows stay in the results for so long
    std::size_t top = 0;             // k of topk; else 0
    std::string by;                  // the column that topk goes by
    JoinTerms join;
    NullKeys nullKeys = NullKeys::kNone;
    std::vector<SelectedField> selected;
    std::string file;    // of a script or plug-in
    std::string config;  // for it
    std::string code;    // see OperatorText
    // Where the fields that it asks for stand in Job::fields.
    struct {
        std::vector<std::size_t> numbers;
        std::vector<std::size_t> texts;
    } places;
    std::vector<TimeLimits> earlier;  // before latenessMs and keepMs applied

    bool timed() const { return spanMs > 0; }
    // Some keys are NULL, and a late record still joins.
    bool followsSql() const { return nullKeys != NullKeys::kNone; }
    TimeLimits limitsAt(std::int64_t streamMs) const
    {
        if (earlier.empty()) [[likely]]
            return {latenessMs, keepMs};
        const TimeLimits& last = earlier.back();
        if (streamMs > last.untilMs) return {latenessMs, keepMs, last.watermarkAt(last.untilMs)};
        const TimeLimits* period = earlier.data();
        while (period->untilMs < streamMs)
            ++period;
        return *period;
    }
    std::int64_t watermarkAt(std::int64_t streamMs) const
    {
        return limitsAt(streamMs).watermarkAt(streamMs);
    }
};

struct Job {
    static constexpr std::size_t kOperatorsMax = 16;
    static constexpr std::size_t kSourcesMax = 256;
    static constexpr std::int64_t kOverlapMax = 10'000;  // sliding windows that a record is in
    static constexpr std::size_t kTopMax = 100'000;

    std::vector<OperatorPlan> operators;
    // Without calls. `required`: every record must have the first number. With several sources a
    // name may begin with that of one and a dot: the others have no such field then.
    AggregateList fields;
    std::vector<std::string> keyFields;
    std::vector<std::string> sources;  // their names, if there are several
    std::int64_t idleMs = 0;  // without records, until event time advances; 0: it never does
    // Of a pipeline, without stage 0. A pipeline has no key fields, and only some of its sources
    // may have a time field.
    std::uint32_t stages = 0;

    // So far behind the latest event time everything is closed; 0: nothing goes by event time.
    std::int64_t reachMs() const;
    // The records of a key may be dealt out to several shards.
    bool mergesKeys() const;
    // Their names and what else never changes.
    std::vector<OperatorSnapshot> snapshots() const;
};

// kInvalid names what is wrong, and what there is.
Result<Job> jobOf(const StreamSchema& schema);

// The OperatorText::text of a pipeline.
std::string pipelineText(std::size_t stages, std::int64_t reachMs, std::int64_t idleMs = 0);
// Job::stages, without building the job.
std::uint32_t stageCountOf(const StreamSchema& schema);

// Only name, text, kind, file and config of what `--operator` says.
Result<OperatorPlan> outlineOf(const std::string& text);

// The schema of one of several sources: its options (key, time, type, pattern, where, let) stand
// for those of the stream; its lets come first, and both wheres count. kInvalid: another option.
Result<StreamSchema> schemaOfSource(const StreamSchema& schema, std::size_t source);

// Those of --key.
std::vector<std::string> keyFieldsOf(const StreamSchema& schema);

// "daily=window:tumbling?size=1d" as its name and the rest; the name is empty where there is none.
std::pair<std::string, std::string> splitName(const std::string& text);

// The fields of a line of CSV: how names are listed, and how the parts of a key are joined.
std::vector<std::string> splitList(BytesView list);

}  // namespace foreshard
