#pragma once
// JsonItems visits the elements of an array or the members of an object, as views of its text.
// Other values have none. Malformed text is safe, but is not detected. Pure.
#include "engine/common/base/bytes.h"

namespace foreshard {

class JsonItems {
public:
    explicit JsonItems(BytesView container);

    bool isArray() const { return opening_ == '['; }
    bool isObject() const { return opening_ == '{'; }
    bool next();
    BytesView name() const { return name_; }  // as a JSON string
    BytesView value() const { return value_; }

private:
    BytesView rest_;
    char opening_ = 0;
    BytesView name_;
    BytesView value_;
};

// Removes the first value and the white space around it.
BytesView takeJsonValue(BytesView& text);

}  // namespace foreshard
