#include "engine/control/history_watch.h"

#include <QtTest>

#include <string>
#include <variant>
#include <vector>

using namespace foreshard;

class HistoryWatchTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void modelThatLearns_isAnEventEachTime()
    {
        std::vector<std::string> events;
        HistoryWatch watch([&events](const HistoryEntry& entry) {
            events.push_back(std::get<HistoryEvent>(entry).text);
        });
        PredictorStatus status;
        status.gate = "model";
        status.gateCode = GateCode::kModel;
        for (const char* model :
             {"m 1", "m 1", "m 1, retraining from scratch: the loads have changed",
              "m 1, retrained once"}) {
            status.model = model;
            watch.predictor(status, 0);
        }
        QCOMPARE(events, (std::vector<std::string>{
                             "load estimates come from: model",
                             "the model is m 1, retraining from scratch: the loads have changed",
                             "the model is m 1, retrained once"}));
    }
};

QTEST_GUILESS_MAIN(HistoryWatchTest)
#include "tst_history_watch.moc"
