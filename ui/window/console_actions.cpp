#include "ui/window/console_actions.h"

namespace foreshard::ui {

ConsoleActions::ConsoleActions(bool readOnly, QObject* parent)
    : newCluster(new QAction(QObject::tr("New cluster\u2026"), parent)),
      newJob(new QAction(QObject::tr("New job"), parent)),
      connectTo(new QAction(QObject::tr("Connect\u2026"), parent)),
      openDirectory(new QAction(QObject::tr("Open a data directory\u2026"), parent)),
      openRecording(new QAction(QObject::tr("Open a recording\u2026"), parent)),
      demo(new QAction(QObject::tr("Try a sample"), parent))
{
    newCluster->setVisible(!readOnly);
    newJob->setVisible(!readOnly);
    newCluster->setToolTip(
        QObject::tr("Start machines on this computer or on several, and deploy a job to them."));
    newJob->setToolTip(QObject::tr("Write SQL over files, Kafka, NATS or PostgreSQL."));
    connectTo->setToolTip(QObject::tr("Paste an invitation, or enter the address of an engine."));
    demo->setToolTip(
        QObject::tr("See in a minute why each shard has its own checkpoint interval."));
}

}  // namespace foreshard::ui
