#include "ui/overview/diagnosis_banner.h"

#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/overview/waiting_notice.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QGridLayout>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {

DiagnosisBanner::DiagnosisBanner(const EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      theme_(theme),
      sentence_(new QLabel(this)),
      details_(new QLabel(this)),
      remedy_(new QPushButton(tr("Show the remedy"), this))
{
    setProperty("role", QStringLiteral("panel"));
    sentence_->setObjectName(QStringLiteral("diagnosis"));
    sentence_->setFont(theme.title());
    details_->setFont(theme.label());
    details_->setProperty("role", QStringLiteral("soft"));
    for (QLabel* label : {sentence_, details_}) {
        label->setTextFormat(Qt::PlainText);
        label->setWordWrap(true);
    }
    remedy_->setObjectName(QStringLiteral("remedy"));
    remedy_->setProperty("role", QStringLiteral("primary"));
    connect(remedy_, &QPushButton::clicked, this, [this] {
        const Remedy remedy = remedyOf(finding_);
        if (!remedy.editsSql || !editJobAt(*this, finding_.line)) Q_EMIT jumpWanted(remedy.target);
    });
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins(space::kBetweenCards, space::kUnit, space::kInCard, space::kUnit);
    grid->setVerticalSpacing(0);
    grid->addWidget(sentence_, 0, 0);
    grid->addWidget(details_, 1, 0);
    grid->addWidget(remedy_, 0, 1, 2, 1);
    grid->setColumnStretch(0, 1);
    hide();
}

void DiagnosisBanner::showSentence(const QString& text, HealthTone tone)
{
    const Tokens& tokens = theme_.tokens();
    const QColor& ink = tone == HealthTone::kFailed ? tokens.failed
                        : tone == HealthTone::kHigh ? tokens.loadMedium
                                                    : tokens.text;
    const QString style = QStringLiteral("QLabel { color: %1 }").arg(ink.name());
    if (sentence_->styleSheet() != style) sentence_->setStyleSheet(style);
    sentence_->setText(text);
}

void DiagnosisBanner::refresh(const HealthLimits& limits)
{
    const ClusterSnapshot& shown = *bridge_.wholeSnapshot();
    const Diagnosis& diagnosis = shown.diagnosis;
    const std::vector<HealthPart> parts = healthOf(shown, limits);
    const HealthPart* const worst = !parts.empty() && parts[0].wrong ? parts.data() : nullptr;
    // WaitingNotice has the sentence for rows that wait.
    setVisible(diagnosis.isKnown() && bridge_.live() && !bridge_.showsFuture()
               && bridge_.linkState() != LinkState::kLost
               && (worst == nullptr || worst->id != u"waiting"));
    if (isHidden()) return;
    const std::string code = diagnosis.findings.empty() ? "" : diagnosis.findings.front().code;
    QString sentence = findingText(code, diagnosis.summary);
    QStringList details;
    if (worst != nullptr && diagnosis.findings.empty())
        sentence = tr("%1, but %2").arg(sentence, worst->text);
    if (worst != nullptr && !worst->why.isEmpty()) details << worst->why;
    if (!diagnosis.alertProblem.empty())
        details << tr("Notifications fail: %1").arg(engineText(diagnosis.alertProblem));
    if (const QString time = timeAccountText(shown); !time.isEmpty()) details << time;
    showSentence(sentence, worst != nullptr ? worst->tone : HealthTone::kPlain);
    details_->setText(details.join(u'\n'));
    remedy_->setVisible(!diagnosis.findings.empty());
    if (diagnosis.findings.empty()) return;
    finding_ = diagnosis.findings.front();
    const Remedy remedy = remedyOf(finding_);
    remedy_->setText(remedy.editsSql && editJobAction(*this) == nullptr ? tr("Show the rows")
                                                                        : remedy.label);
}

}  // namespace foreshard::ui
