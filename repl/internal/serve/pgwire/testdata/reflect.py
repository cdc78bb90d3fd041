"""Prints the tables of shop.sql as SQLAlchemy reflects them. The argument is the server's URL."""
import sys

import sqlalchemy

# SQLAlchemy chooses the driver: psycopg2, or psycopg 3 from version 2.1.
engine = sqlalchemy.create_engine(sys.argv[1].replace("postgres:", "postgresql:"))
metadata = sqlalchemy.MetaData()
metadata.reflect(engine, only=["items"])  # and the tables that it references
for table in metadata.sorted_tables:
    print(table.name, [c.name for c in table.primary_key])
    for c in table.columns:
        default = c.identity and c.identity.maxvalue or c.server_default and c.server_default.arg
        print(" ", c.name, c.type.compile(engine.dialect), c.nullable, default)
    for k in sorted([*table.constraints, *table.indexes], key=lambda k: k.name or ""):
        print(" ", type(k).__name__, k.name, [c.name for c in k.columns], getattr(k, "ondelete", None))
