#pragma once
// A temporary folder with a real SQL service, and data for it.
#include "app/console/workbench/local_sql.h"
#include "engine/common/model/job/event_time.h"
#include "tests/engine/cluster/replica/nats_rig.h"

#include <QDateTime>
#include <QFile>

namespace foreshard::test {

struct SqlFolder {
    QTemporaryDir folder;
    std::shared_ptr<const ui::SqlService> sql = makeSqlService(folder.path());

    std::string at(const std::string& name) const
    {
        return folder.path().toStdString() + '/' + name;
    }
    // Returns the path.
    std::string append(const std::string& name, const std::string& text) const
    {
        std::ofstream(at(name), std::ios::app) << text;
        return at(name);
    }
    // The table t.
    std::string table(const std::string& rows = "k,amount\na,1\nb,3\na,2\n") const
    {
        return "CREATE TABLE t (k TEXT, amount BIGINT) WITH (path = '" + append("t.csv", rows)
               + "');\n";
    }
};

// Sorted by reviewer, so the dates are years out of order, and worst in the last row.
struct Reviews {
    std::string csv = "reviewerId,vendorId,rating,date\n";
    std::set<std::pair<int, int>> vendorDays;

    explicit Reviews(int rows)
    {
        for (int i = 1; i <= rows; ++i) {
            const int day = i == rows ? 0 : 400 + i * 7919 % (200 + i / 5);
            vendorDays.emplace(i % 3, day);
            csv += QStringLiteral("%1,%2,5,%3 17:08\n")
                       .arg(i)
                       .arg(i % 3)
                       .arg(QDate(2005, 1, 1).addDays(day).toString(Qt::ISODate))
                       .toStdString();
        }
    }
};

// Creates the stream, whose only subject is its name.
inline void publishTo(const NatsServer& server, const char* stream,
                      const std::vector<std::string>& messages)
{
    const NatsClient client = server.connect().value();
    jsOptions patient;
    jsOptions_Init(&patient);
    patient.Wait = 60'000;
    jsStreamConfig config;
    jsStreamConfig_Init(&config);
    config.Name = stream;
    FS_CHECK(js_AddStream(nullptr, client.jetStream.get(), &config, &patient, nullptr) == NATS_OK);
    jsPubOptions options;
    jsPubOptions_Init(&options);
    options.MaxWait = patient.Wait;
    for (const std::string& message : messages)
        FS_CHECK(js_Publish(nullptr, client.jetStream.get(), stream, message.data(),
                            static_cast<int>(message.size()), &options, nullptr)
                 == NATS_OK);
}

}  // namespace foreshard::test
