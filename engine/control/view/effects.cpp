#include "engine/control/view/effects.h"

namespace foreshard {

Effects::Effects() = default;
Effects::Effects(const Effects& other) = default;
Effects::Effects(Effects&& other) noexcept = default;
Effects::~Effects() = default;

Effects& Effects::operator=(Effects other) noexcept
{
    list_.swap(other.list_);
    return *this;
}

void Effects::send(std::string to, Message message)
{
    add(Send{std::move(to), std::move(message)});
}

void Effects::send(std::string to, Message message, CrashPoint passed)
{
    add(Send{std::move(to), std::move(message), passed});
}

void Effects::say(EventSeverity severity, EventCode code, std::string text)
{
    add(Say{severity, code, std::move(text)});
}

void Effects::fail(Error error) { add(Fail{std::move(error)}); }

void Effects::add(Effect effect) { list_.push_back(std::move(effect)); }

std::vector<Effect> Effects::take() { return std::exchange(list_, {}); }

}  // namespace foreshard
