# The console under Xvfb, operated with a real pointer.
if(TARGET foreshard-console)
    fs_add_python_tests(/usr/bin/python3) # the one that has Debian's pyatspi
endif()
