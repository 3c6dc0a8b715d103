#pragma once
// What scripts and plug-ins have in common: a state of named scalars
// (engine/dataflow/node/FORMAT.md), and a call for each record in the terms of the plug-ins'
// header.
#include "engine/common/model/job/job.h"
#include "engine/query/state/keyed_operator.h"

#include <array>
#include <exception>
#include <foreshard/plugin.h>
#include <forward_list>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

// What a user's code declares.
struct UserShape {
    struct Column {
        std::string name;
        bool isText = false;
        double number = 0;  // of a new key
        Bytes text = {};
    };
    std::vector<Column> columns;
    std::vector<std::string> numbers;
    std::vector<std::string> texts;

    // kInvalid: names or counts that cannot be used.
    Status check() const;
    Bytes initial() const;
    std::size_t textColumns() const;
    // `values`: one for each column.
    void read(const KeyStateView& state, ForeshardValue* values) const;
    void toCells(const ForeshardValue* values, std::vector<Cell>& row) const;
};

// One record on its way through a user's code. Nothing is changed or put out before commit(), and
// no exception passes through that code.
class UserCall {
public:
    // Borrows all of them.
    UserCall(const UserShape& shape, const OperatorPlan& plan, const KeyState& state,
             const RecordView& record, Emitter* out);
    UserCall(const UserCall&) = delete;
    UserCall& operator=(const UserCall&) = delete;

    ForeshardCall& view() { return view_; }
    // Throws when the code has gone beyond a limit, whether there is a sink or not.
    void commit();

private:
    static ForeshardText copy(const ForeshardCall* call, const char* data, std::size_t size);
    static void put(const ForeshardCall* call, const ForeshardValue* row);
    void keepRow(const ForeshardValue* row);

    const UserShape& shape_;
    const KeyState& state_;
    Emitter* out_;
    ForeshardCall view_;
    std::array<ForeshardValue, FORESHARD_COLUMNS_MAX> values_;
    std::array<double, FORESHARD_FIELDS_MAX> numbers_;
    std::array<ForeshardText, FORESHARD_FIELDS_MAX> texts_;
    std::forward_list<Bytes> copies_;
    std::vector<std::vector<Cell>> rows_;
    std::size_t rowBytes_ = 0;
    std::size_t copiedBytes_ = 0;
    std::exception_ptr failure_;
};

class UserCode {
public:
    virtual ~UserCode() = default;
    // It has passed its check().
    virtual const UserShape& shape() const = 0;
    // Commits the call, or throws. From any threads at once.
    virtual void apply(UserCall& call) const = 0;
};

// Each by the plan's file, config and code. kInvalid reads "likely cause: next step".
Result<std::unique_ptr<UserCode>> loadScript(const OperatorPlan& plan);
Result<std::unique_ptr<UserCode>> loadPlugin(const OperatorPlan& plan);

// Makes the plan's file the canonical path of its plug-in, and its code the SHA-256.
Status identifyPlugin(OperatorPlan& plan);

}  // namespace foreshard
