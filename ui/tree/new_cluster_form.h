#pragma once
// The fields of the New cluster dialog.
#include "ui/tree/new_cluster.h"

#include <QWidget>

class QFormLayout;
class QLabel;
class QLineEdit;
class QRadioButton;
class QSpinBox;

namespace foreshard::ui {

class NewClusterForm final : public QWidget {
    Q_OBJECT

public:
    NewClusterForm(const QString& name, QWidget* parent);

    NewCluster cluster() const;
    // What the user still has to enter; empty: nothing.
    QString obstacle() const;

private:
    QLineEdit* addField(const QString& label, const QString& example);
    void followPlace();

    QFormLayout* form_;
    QRadioButton* several_;
    QSpinBox* machines_;
    QLabel* note_;
    QLineEdit* name_ = nullptr;
    QLineEdit* address_ = nullptr;
    QLineEdit* broker_ = nullptr;
    QLineEdit* checkpoints_ = nullptr;
};

}  // namespace foreshard::ui
