#include "engine/forecast/predict/caged_model.h"

#include "engine/common/model/plain_text.h"

#include <cmath>
#include <cstring>

namespace foreshard {
namespace {

// Loading LibTorch and the model takes about a second, a forecast milliseconds; both many times
// that on a busy machine.
constexpr Nanos kLoadPatience = 60s;
constexpr Nanos kForecastPatience = 1s;

constexpr char kLoad = 'L';
constexpr char kLoadCapacity = 'C';
constexpr char kPredict = 'P';
constexpr char kDone = '+';
constexpr char kFailed = '-';

Bytes packed(char head, const std::vector<float>& numbers)
{
    Bytes bytes(1 + numbers.size() * sizeof(float), head);
    if (!numbers.empty()) std::memcpy(&bytes[1], numbers.data(), bytes.size() - 1);
    return bytes;
}

std::vector<float> unpacked(BytesView bytes)
{
    std::vector<float> numbers(bytes.size() / sizeof(float));
    if (!numbers.empty()) std::memcpy(numbers.data(), bytes.data(), numbers.size() * sizeof(float));
    return numbers;
}

}  // namespace

Result<Bytes> CagedModel::ask(const Bytes& question, Nanos patience)
{
    Result<Bytes> answer = ask_(question, patience);
    if (!answer.ok()) {
        lost_ =
            Error{Errc::kUnavailable,
                  "the model was terminated: " + answer.error().message
                      + ": it is slow, uses too much memory or violated its sandbox: replace it"};
        rest_ = kRest;
        return *lost_;
    }
    if (!answer->empty() && answer->front() == kDone) return answer->substr(1);
    // Its words come from a program of somebody else.
    constexpr std::size_t kWordsMax = 400;
    return Error{Errc::kCorrupt,
                 answer->empty() ? "an empty reply" : printable(answer->substr(1, kWordsMax))};
}

Status CagedModel::load()
{
    lost_.reset();
    const Result<Bytes> done =
        ask((kind_ == ModelKind::kShard ? kLoad : kLoadCapacity) + model_, kLoadPatience);
    return done.ok() ? Status{} : Status(done.error());
}

Result<std::vector<float>> CagedModel::predict(const std::vector<float>& in)
{
    if (lost_) {
        if (--rest_ > 0) return *lost_;
        FS_TRY_STATUS(load());
    }
    FS_TRY(const Bytes answer, ask(packed(kPredict, in), kForecastPatience));
    std::vector<float> out = unpacked(answer);
    bool sound = out.size() == in.size() / inputCountOf(kind_) * outputCountOf(kind_);
    for (const float value : out)
        sound = sound && std::isfinite(value);
    if (sound) return out;
    return Error{Errc::kUnavailable,
                 "the model's forecast is invalid: the model is faulty: retrain it"};
}

Result<Bytes> CagedModelServer::reply(BytesView question)
{
    const BytesView rest = question.substr(question.empty() ? 0 : 1);
    if (question.starts_with(kLoad) || question.starts_with(kLoadCapacity)) {
        const auto kind = question.starts_with(kLoad) ? ModelKind::kShard : ModelKind::kCapacity;
        FS_TRY(TorchModel model, module_.load(rest, kind));
        kind_ = kind;
        model_ = std::move(model);
        return Bytes(1, kDone);
    }
    const std::vector<float> rows = unpacked(rest);
    if (!question.starts_with(kPredict) || !model_ || rows.size() % inputCountOf(kind_) != 0)
        return Error{Errc::kInvalid, "no model is loaded, or the request is invalid"};
    FS_TRY(const std::vector<float> out, model_->predict(rows));
    return packed(kDone, out);
}

Bytes CagedModelServer::answer(BytesView question)
{
    Result<Bytes> answer = reply(question);
    return answer.ok() ? std::move(*answer) : kFailed + answer.error().message;
}

}  // namespace foreshard
