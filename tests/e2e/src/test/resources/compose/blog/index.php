<?php
echo 'posts: ', implode(', ', pg_fetch_all_columns(pg_query(pg_connect(''), 'select title from posts'))), "\n";
