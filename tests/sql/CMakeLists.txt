fs_add_python_tests()
