#pragma once
// The accounts of a job's sources and stages, and what each of their numbers means. Pure.
#include "engine/common/model/inquiry.h"
#include "engine/common/model/status/snapshot.h"

#include <QStringList>

#include <optional>

namespace foreshard::ui {

// The five parts after kInput add up to it.
enum class AccountPart : std::uint8_t {
    kInput,
    kEmitted,
    kFiltered,
    kLate,
    kRejected,
    kWaiting,
    kOutput
};
inline constexpr std::size_t kAccountParts = 7;
QStringList accountPartTitles();

struct AccountLine {
    QString title;
    bool isSource = false;
    std::size_t index = 0;  // of the table, the stage or the operator
    std::array<std::optional<std::uint64_t>, kAccountParts> counts = {};  // nothing: not known
    bool holdsOutput = false;  // results lack its waiting rows
    bool joins = false;        // kEmitted includes the rows without a partner
    bool shuffles = false;

    std::uint64_t count(AccountPart part) const
    {
        return counts.at(static_cast<std::size_t>(part)).value_or(0);
    }
};
// The sources, then the stages or operators. The history has no counts of the sources.
std::vector<AccountLine> accountLinesOf(const ClusterSnapshot& snapshot, bool isPast);

struct AccountNote {
    QString meaning;
    QString remedy = {};               // a change to the query
    std::optional<Inquiry> rows = {};  // lists them
};
// `lateByMs`: see Findings; 0 if it is not known yet.
AccountNote explainCount(const ClusterSnapshot& snapshot, const AccountLine& line, AccountPart part,
                         std::int64_t lateByMs);

}  // namespace foreshard::ui
