# --pg-listen with real PostgreSQL clients.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests(/usr/bin/python3) # the one that has Debian's psycopg and pandas
