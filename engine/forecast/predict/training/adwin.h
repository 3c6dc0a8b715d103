#pragma once
// Adwin notices when a stream of numbers is no longer the one it was. It keeps a window of the
// newest numbers that grows while they could all be of one kind; as soon as an older and a newer
// part of it have means too far apart for that, it forgets the older one. This is ADWIN2 of Bifet
// and Gavalda 2007, "Learning from time-changing data with adaptive windowing": the window is an
// exponential histogram, so that n numbers take the room of log n buckets, and it is parted between
// buckets only. The paper forgets bucket by bucket until no parts differ; here all goes that lies
// before the clearest difference, or the rest would be found as another change later on.
// The numbers are to depend little on each other: else more changes are seen than there are. Pure.
#include <cstddef>
#include <optional>
#include <vector>

namespace foreshard {

class Adwin {
public:
    // As in River's implementation.
    struct Options {
        double delta = 0.002;     // chance of a cut without a change, at most, each time
        std::size_t clock = 32;   // numbers from one look at the window to the next
        std::size_t partMin = 5;  // numbers in either part
    };
    struct Change {
        double before = 0;       // mean of the older part
        double after = 0;        // and of the newer one
        std::size_t length = 0;  // of the newer part
    };

    Adwin() = default;
    explicit Adwin(const Options& options) : options_(options) {}

    // `value` is 0 to 1. Gives the change that was found, if any, where it is clearest.
    std::optional<Change> push(double value);
    // Of the window.
    std::size_t length() const { return all_.count; }
    double mean() const { return all_.count == 0 ? 0 : all_.sum / static_cast<double>(all_.count); }

private:
    static constexpr std::size_t kBucketsMax = 5;  // of one size
    struct Bucket {
        std::size_t count = 0;
        double sum = 0;
        double squares = 0;  // of the distances from its mean

        void add(const Bucket& other);
    };

    std::optional<Change> cut() const;
    double beyondBound(const Bucket& older, const Bucket& newer) const;
    void merge();

    Options options_;
    std::vector<Bucket> buckets_;  // oldest first; sizes are powers of two that never grow
    Bucket all_;
    std::size_t pushed_ = 0;
};

}  // namespace foreshard
