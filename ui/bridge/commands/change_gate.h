#pragma once
// The gate that every change passes, whether or not it is an engine command. The gate decides
// between applying, asking and refusing; the window supplies the way to ask. No widgets.
#include <QString>

#include <cstdint>
#include <functional>

namespace foreshard::ui {

// A change as the user reads it before agreeing.
struct Change {
    QString title;            // names the target: "Freeze node 2"
    QString verb = {};        // labels the button: "Freeze"
    QString cost = {};        // in sentences
    QString warning = {};     // how the result is worse, in sentences; empty: it is not
    bool disruptive = false;  // interrupts processing, affects the whole job or cannot be undone
};

// Called again while a question is open, so that its figures stay current.
using DescribeChange = std::function<Change()>;

struct Access {
    bool readOnly = false;
    bool guarded = false;  // harmless changes need a confirmation too
    // Asks the user, and calls `apply` if they agree. Empty: there is no window to ask in.
    std::function<void(DescribeChange describe, std::function<void()> apply)> ask = {};
};

enum class GateVerdict : std::uint8_t {
    kApply,
    kAsk,    // with Access::ask
    kRefuse  // read-only, or guarded with no window to ask in
};
GateVerdict judgeChange(const Access& access, const Change& change);

// An empty `warning` keeps the change's own.
Change withWarning(Change change, const QString& warning);
// The title as a question, then the warning, then the cost.
QString questionText(const Change& change);

}  // namespace foreshard::ui
