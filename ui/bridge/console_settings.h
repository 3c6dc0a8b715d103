#pragma once
// What the console keeps between its starts, in the user's folder for settings. No secrets.
#include "ui/bridge/health/health.h"
#include "ui/bridge/notes.h"

#include <QSettings>

namespace foreshard::ui {

QSettings consoleSettings();

// A code of ui/theme/translation.h; empty: as the desktop.
QString savedLanguage();
void saveLanguage(const QString& code);

HealthLimits savedLimits();
void saveLimits(const HealthLimits& limits);

// Of the cluster with this data directory.
std::vector<Note> savedNotes(const std::string& dataDirectory);
void saveNotes(const std::string& dataDirectory, const std::vector<Note>& notes);

}  // namespace foreshard::ui
