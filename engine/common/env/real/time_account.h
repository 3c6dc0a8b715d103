#pragma once
// TimeAccount measures what the threads of one engine spend their time on. A thread belongs to the
// account of the thread that has started it. Its processor time counts for the kind of work that
// its name stands for, except inside a TimedWork.
#include "engine/common/model/status/diagnosis.h"

#include <functional>
#include <memory>

namespace foreshard {

class TimeAccount;

// While this exists, the threads that the calling thread starts belong to its account, or else to a
// new one.
class TimeAccountScope {
public:
    // `machine`: for TimeShare::machine of a new account.
    explicit TimeAccountScope(std::string machine = {});
    ~TimeAccountScope();
    TimeAccountScope(const TimeAccountScope&) = delete;
    TimeAccountScope& operator=(const TimeAccountScope&) = delete;

private:
    std::shared_ptr<TimeAccount> created_;
};

// Wraps the body of a new thread. Call it on the thread that starts the new one.
std::function<void()> withTimeAccount(const std::string& threadName, std::function<void()> body);

// Returns the last five seconds of an account, and measures at most once a second. Any thread.
using ReadTime = std::function<std::vector<TimeShare>()>;
// For control, of the calling thread's account. Empty if the thread has none.
ReadTime timeOfEngine();
// The same for a node. It returns nothing once control reads the same account.
ReadTime timeOfGuest();

}  // namespace foreshard
