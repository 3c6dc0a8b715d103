#pragma once
// The parts of a MainWindow, for the classes that connect them. The window owns all the pointers.

namespace foreshard::ui {

class AlertWatch;
class BoardView;
class Drawer;
class EngineBridge;
class InspectorDock;
class KeepingActs;
class MainWindow;
class PageStack;
class StatusEmptyPage;
class StatusMessageBar;
class Theme;
class TimeStrip;

struct WindowParts {
    MainWindow& window;
    EngineBridge& bridge;
    Theme& theme;
    AlertWatch* alerts = nullptr;
    PageStack* pages = nullptr;
    BoardView* board = nullptr;
    StatusEmptyPage* empty = nullptr;
    StatusMessageBar* messages = nullptr;
    TimeStrip* time = nullptr;
    Drawer* drawer = nullptr;
    InspectorDock* inspector = nullptr;
    KeepingActs* keeping = nullptr;
};

}  // namespace foreshard::ui
